import { render } from 'preact';
import '../../web/page/base.css';
import '../../web/page/lab.css';
import '../../web/page/lesson.css';
import '../../web/page/incident.css';
import '../../web/page/practice.css';
import '../../web/page/terminals.css';
import '../../web/page/prose.css';
import { loadFont } from '../../web/page/font.ts';
import { Board } from './board.tsx';
import './classroom.css';
import { LearnerDesk, VisitedDesk } from './desk.tsx';
import { Projector } from './projector.tsx';
import { SignIn } from './sign-in.tsx';

// The hub serves this one page at all of its paths. ../protocol.ts lists them.
const [, area, , role] = location.pathname.split('/');

function selectPage() {
  if (area === 'desk') return <LearnerDesk />;
  if (area === 'projector') return <Projector />;
  if (area !== 'board') return <SignIn />;
  return role === 'watch' || role === 'type' ? <VisitedDesk role={role} /> : <Board />;
}

void loadFont().then(() => render(selectPage(), document.body));
