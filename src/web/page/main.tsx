import { render } from 'preact';
import { text } from '../../app/live/text.ts';
import { App } from './app.tsx';
import './base.css';
import './lab.css';
import './lesson.css';
import './terminals.css';

document.documentElement.lang = text.language;
render(<App />, document.body);
