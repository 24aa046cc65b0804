import DefaultTheme from 'vitepress/theme';
import '../../../src/app/handout/layers.css';
import '../../../src/app/handout/lesson-text.css';
import './lessons.css';

export default DefaultTheme;
