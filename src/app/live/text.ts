import type { Switching } from '../../lab/providers/provider.ts';
import { clock } from '../../util/clock.ts';
import type { Trouble } from './cluster.ts';
import type { DrillEnd } from './work.ts';

// All that the desk's page says in English: a translation is this file. It stands here because the terminal says `cells` too.
// What the page is told comes with its words (lessons, verdicts, steps, errors), and the cluster's programs keep theirs: "Promoted".

const seconds = (value: number): string => `${value.toFixed(1)} s`;

export const text = {
  /** As HTML names it; a screen reader chooses its voice by it. */
  language: 'en',
  toLesson: 'To the lesson',
  toTerminals: 'To the terminals',
  toLab: 'To the lab',
  connecting: 'Connecting to halab …',
  // A desk that is started anew has another token, so this page does not find back to it by itself.
  lost: 'No connection to halab. This is how it was. If halab desk has ended, start it again in a terminal, and open the address that it prints.',
  ended:
    'halab desk has ended. Start it again in a terminal, and open the address that it prints: halab desk',
  noAnswer: {
    message: 'halab did not answer.',
    why: null,
    next: 'See whether `halab desk` still runs in its terminal.',
    exitCode: 3,
  },

  // The lab
  lab: (name: string): string => `Lab ${name}`,
  picture: 'The lab as it is now',
  seen: (ago: number): string => (ago < 1.5 ? 'seen just now' : `seen ${clock(ago)} ago`),
  notSeen: 'not looked at yet',
  unchanged: 'no change since',
  otherNotices: (count: number): string => `${count} more`,
  dc: 'DC',
  dcMeans: 'The DC: the node that decides for the whole cluster',
  ring: 'ring',
  noRing: 'no ring',
  inSync: 'in sync',
  notConnected: 'not connected',
  cablePulled: 'cable pulled',
  more: (count: number): string => `+${count}`,
  allFine: 'all fine',
  notAllFine: (count: number): string => `${count} in trouble`,
  nobodyAsks: ['No client asks yet:', 'the virtual address is not in use.'],
  asks: (from: string, ip: string): string => `${from} asks ${ip}`,
  client: 'Client',
  answers: 'answers',
  silent: (time: number): string => `no answer for ${time} s`,
  unseen: 'nobody can ask just now',
  wasSilent: (time: number): string => `was silent for ${time} s`,
  gap: (time: number): string => `${time} s`,
  apart: (dcs: readonly string[]): string =>
    `The cluster has come apart: ${dcs.join(' and ')} each lead a part, and know nothing of the other.`,
  allOff: 'All machines are off.',
  noSwitch: "The lab's network switch, or its power switch, does not run. To start it: halab up",
  drillRuns: (title: string): string => `Drill: ${title}`,
  step: (title: string, how: string): string => (how === '' ? title : `${title}: ${how}`),
  switched: ({ by, machine, did }: Switching): string =>
    `${by} turned ${machine} ${{ off: 'off', on: 'on', reboot: 'off and on' }[did]}.`,
  broken: (machine: string, kind: string): string =>
    `${machine} is broken (${kind}). To undo it: halab fault --undo`,
  failed: (id: string, failure: string): string => `${id} has failed: ${failure}`,
  drillEnded: ({ title, seconds: silence, failure }: DrillEnd & { title: string }): string =>
    `Drill ${failure === null ? 'passed' : 'failed'}: ${title}${
      silence === null ? '' : `. ${seconds(silence)} without an answer`
    }`,
  disk: (name: string): string => `DRBD ${name}`,
  percent: (done: number): string => `${done.toFixed(0)} %`,
  runs: (things: readonly string[]): string => `has ${things.join(', ')}`,
  runsNowhere: (things: readonly string[]): string => `Runs nowhere: ${things.join(', ')}`,

  // How a thing in the lab stands, or a lesson, in a word or a few: see cells.ts
  cells: {
    power: {
      on: 'on',
      silent: 'does not answer',
      off: 'off',
      paused: 'paused',
      absent: 'not made',
    },
    notKnown: 'not known',
    notInRing: 'not in it',
    alone: 'alone',
    with: (nodes: readonly string[]): string => `with ${nodes.join(', ')}`,
    noVote: 'no vote',
    votesUnknown: 'votes not known',
    votes: (count: number, of: number): string => `${count} of ${of} votes`,
    tooFewVotes: (count: number, of: number): string => `no: ${count} of ${of} votes`,
    pacemaker: {
      online: 'online',
      standby: 'standby',
      maintenance: 'maintenance',
      joining: 'joining',
      electing: 'no DC yet',
      // It starts, or is too busy to answer in time.
      starting: 'no answer yet',
      stopped: 'not running',
      offline: 'offline',
      unclean: 'lost, unclean',
      unnoticed: 'gone, unnoticed',
      none: 'not set up',
      unknown: 'not known',
    },
    heartbeat: {
      active: 'active',
      alone: 'active, alone',
      joining: 'joining',
      listening: 'listens',
      stopped: 'not running',
      dead: 'dead',
      unnoticed: 'gone, unnoticed',
      none: 'not set up',
    },
    holds: (whose: string): string => `holds ${whose}`,
    holdsUnknown: 'holds unknown',
    movesResources: 'moves resources',
    here: 'here',
    hereAsWell: 'here as well',
    hereByHand: 'here, by hand',
    trouble: {
      blocked: 'blocked',
      failed: 'failed',
      orphaned: 'orphaned',
      twice: 'twice',
      unmanaged: 'unmanaged',
      disabled: 'disabled',
      stopped: 'stopped',
    } satisfies Record<Trouble, string>,
    copied: (done: number): string => `${done.toFixed(0)} % copied`,
    lesson: {
      unfit: 'needs a larger lab',
      locked: 'locked',
      open: 'open',
      started: 'started',
      done: 'done',
      skipped: 'skipped',
    },
  },

  // The lesson
  lessons: 'Lessons',
  lessonOf: (number: number, of: number): string => `Lesson ${number} of ${of}`,
  minutes: (count: number): string => `about ${count} minutes`,
  youAreAt: (title: string): string => `You are at: ${title}`,
  goThere: 'Go there',
  begin: 'Begin this lesson',
  beginAnyway: 'Begin all the same',
  beginning: 'Looking at the machines …',
  locked: 'This lesson opens when those before it are done. You can read it already.',
  gone: 'What this lesson builds on is not all there any more. Mend it in a terminal (the lesson before shows how), or go back to the start of this lesson.',
  task: (number: number, of: number): string => `Task ${number} of ${of}`,
  done: 'done',
  now: 'now',
  checks: 'What is checked, as it is now',
  met: (count: number, of: number): string => `${count} of ${of} met`,
  notLooked: 'The machines have not been looked at yet.',
  check: 'Check',
  checking: 'Checking …',
  notYet: 'Not yet. This was seen on the machines:',
  noticed: (what: string): string => `Noticed: ${what}`,
  hint: (left: number): string => (left === 0 ? 'No more hints' : `Hint (${left} left)`),
  hintTitle: (number: number): string => `Hint ${number}`,
  solution: 'Solution',
  with: (flavour: string): string => `With ${flavour}`,
  askSolution: 'Show the solution?',
  askSolutionWhy: 'You learn more by finding it yourself, and the last hint is nearly the answer.',
  showIt: 'Show it',
  asRoot: (on: readonly string[]): string => `As root on ${on.join(', then on ')}`,
  drills: 'Drills',
  drillWhat:
    'The lab breaks something on purpose, measures what a client sees of it, and puts the machines back.',
  drillLater: 'When all tasks are done.',
  runDrill: 'Run the drill',
  runAgain: 'Run it again',
  drillPassed: (silence: number | null): string =>
    silence === null ? 'passed' : `passed, ${seconds(silence)} without an answer`,
  drillResult: (passed: boolean): string => (passed ? 'Drill passed' : 'Drill failed'),
  wasBroken: (what: string): string => `What was broken: ${what}`,
  outage: (time: number, recovered: boolean): string =>
    recovered ? `${seconds(time)} without an answer` : `Still no answer after ${seconds(time)}`,
  limit: (limit: number | null): string =>
    limit === null ? 'It was to stand.' : `${limit} s are allowed.`,
  timeline: {
    fault: 'fault felt',
    phases: {
      detection: 'detection',
      fencing: 'fencing',
      promotion: 'promotion',
      start: 'start',
      unknown: 'not divided into parts:',
    },
    took: (phase: string, time: number): string => `${phase} ${seconds(time)}`,
    firstAnswer: (time: number): string => `first answer after ${seconds(time)}`,
    noOutage: 'no outage',
    answered: (client: string): string => `${client} was answered`,
    lost: 'no answer',
    lostSamples: (count: number): string => `${count} lost`,
    wentTo: (parts: readonly string[]): string => `What it went to: ${parts.join(', ')}.`,
    lostOf: (client: string, count: number): string =>
      `${client} lost ${count === 1 ? 'one sample' : `${count} samples`}.`,
    saveAs: (format: string): string => `Save as ${format}`,
  },
  lessonDone: 'You have finished this lesson.',
  knows: 'What you now know',
  readOn: (pages: readonly string[]): string => `Read on, on the machines: ${pages.join(', ')}`,
  goOn: (title: string): string => `Go on: ${title}`,
  /** Not "the course is finished": there may be lessons that the lab is too small for. */
  finished: 'No lesson is left to do in this lab.',
  reset: "Back to the lesson's start",
  askReset: (title: string): string => `Back to the start of "${title}"?`,
  resetLater: (titles: readonly string[]): string =>
    `These lessons build on it and will be open again: ${titles.join(', ')}.`,
  resetIt: 'Bring the machines back',
  cancel: 'Cancel',
  stop: 'Stop',
  up: 'Bring the machines up',
  down: 'Shut down',
  askDown: 'Shut the machines down?',
  askDownWhy:
    'They keep all that is on their disks, and you can bring them up again here. What runs in the terminals ends.',
  downIt: 'Shut them down',
  next: (what: string): string => `Next: ${what}`,

  // What the desk is doing
  doing: {
    check: (task: string): string => `Checking "${task}"`,
    hint: (task: string): string => `A hint for "${task}"`,
    drill: (title: string): string => `The drill "${title}"`,
    begin: (lesson: string): string => `Beginning "${lesson}"`,
    reset: (lesson: string): string => `Back to the start of "${lesson}"`,
    up: 'Bringing the machines up',
    down: 'Shutting the machines down',
    look: 'Looking at the machines',
  },

  // The terminals
  terminals: 'Terminals',
  terminalOf: (machine: string): string => `Terminal of ${machine}`,
  sideBySide: 'All at once',
  oneAtATime: 'One at a time',
  keys: 'Ctrl+Shift+C copies, Ctrl+Shift+V pastes, F6 leaves the terminal',
  readAloud: 'For a screen reader',
  opening: (machine: string): string => `Opening a shell on ${machine} …`,
  away: {
    silent: (machine: string): string => `${machine} does not answer.`,
    off: (machine: string): string => `${machine} is off.`,
    leftOff: (machine: string): string => `${machine} is off (halab up turns it on).`,
    atWork: 'halab is at work on the machines.',
    paused: (machine: string): string => `${machine} is paused.`,
    absent: (machine: string): string => `${machine} has not been made.`,
  },
  noShell: (why: string): string => `${why} A new shell begins by itself, as soon as it can.`,
  terminalLost: 'No connection to halab.',

  // What a screen reader is told at once
  news: {
    task: (title: string): string => `Task done: ${title}`,
    lesson: (title: string): string => `Lesson done: ${title}`,
    drill: (title: string, passed: boolean): string =>
      `Drill ${passed ? 'passed' : 'failed'}: ${title}`,
    apart: 'The cluster has come apart.',
    lost: 'No connection to halab.',
    back: 'Connected to halab again.',
  },
} as const;
