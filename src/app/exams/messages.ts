import type { ExamPosition, ExamSummary } from './views.ts';

/** The text of the exam's pages and dialogs, which the web UI and `halab exam` share. */
export const examMessages = {
  title: 'Take a practice exam',
  intro:
    'Build a cluster from requirements, and then repair incidents, against the clock. You get no hints, and no results until the end.',
  selfAssessment:
    'This is a self-assessment and not a certification. On your own computer, you can read the answers and change the clock.',
  contents: ({ minutes, objectives, incidents }: ExamSummary): string =>
    `${minutes} minutes; tasks: ${objectives}; incidents: ${incidents}`,
  confirmStart: 'Start the exam?',
  confirmStartDetail:
    'The exam replaces the machines and checkpoints of any incident. The clock starts when the tasks appear.',
  confirmStartButton: 'Start the exam',
  preparing: 'The tasks appear when the machines are ready. The clock has not started yet.',
  part: ({ part, partCount }: ExamPosition): string => `Part ${part} of ${partCount}`,
  timeLeft: 'Time left',
  timeIsUp: 'The time has run out. Submit this part to have it graded.',
  submit: 'Submit',
  confirmSubmit: ({ part, partCount }: ExamPosition): string =>
    `Submit part ${part} of ${partCount}?`,
  confirmSubmitDetail:
    'You cannot return to it or to its checkpoints. The clock stops while halab grades it.',
  confirmSubmitButton: 'Submit this part',
  submitted:
    'You have submitted a part. The clock stays stopped until halab has graded it and prepared the next one.',
  resume: 'Continue',
  confirmGiveUp: 'End the exam?',
  confirmGiveUpDetail: 'The parts that have not been graded earn no points.',
  confirmGiveUpButton: 'End the exam',
  review: (lesson: string): string => `Review the lesson "${lesson}"`,
  lessonsToReview: 'Lessons to review',
  reviewTitle: 'Review your work',
  partTitle: (part: number, title: string): string => `Part ${part}. ${title}`,
  answer: (tool: string): string => `Model answer (${tool})`,
  inspect: 'Inspect',
  confirmInspect: (part: number): string => `Restore the VMs that you submitted in part ${part}?`,
  confirmInspectDetail:
    'They replace the current VMs and their checkpoints, with any ungraded work.',
  confirmInspectButton: 'Restore the VMs',
  inspecting: (part: number): string =>
    `The VMs are as you submitted them in part ${part}. Nothing that you change affects your score.${part === 1 ? ' The grading began with a reboot of all nodes, so reboot them to see what it saw.' : ''}`,
  saveReport: 'Save a printable page',
};
