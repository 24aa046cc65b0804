import type { VerdictStatus } from '../../checks/verdict.ts';
import { SOLVED_LABELS, type SolvedBy } from '../../course/progress/help.ts';
import { describeTargets } from '../../course/text/describe-targets.ts';
import type { FenceEvent } from '../../lab/engine/engine.ts';
import { halabCommand } from '../../util/halab-command.ts';
import { formatDuration } from '../../util/time-format.ts';
import { DRILL_HEADINGS } from '../drills/drill-status.ts';
import { formatOutageDuration } from '../drills/format-outage.ts';
import type { TicketSummary } from '../incidents/views.ts';
import type { DrillSummary } from './activity.ts';
import type { HeartbeatView, NodeStatus, ResourceProblem } from './cluster-view.ts';

const formatSeconds = (value: number): string => `${value.toFixed(1)} s`;

/**
 * The UI text of the web UI and of the lab view in `halab watch`. Lessons, verdicts, steps and
 * errors bring their own text. Pacemaker and DRBD states, such as "Promoted", are shown unchanged.
 */
export const messages = {
  /** The page's `lang` attribute, from which a screen reader chooses its voice. */
  language: 'en',
  skipToLesson: 'Skip to the lesson',
  skipToIncident: 'Skip to the incident',
  skipToTerminals: 'Skip to the terminals',
  skipToLab: 'Skip to the lab status',
  connecting: 'Connecting to halab …',
  // A restarted server has a new token, so an open page cannot reconnect to it.
  connectionLost:
    'The connection to halab was lost. This page shows the last known state. If halab was restarted, open the new address that it printed.',
  serverStopped: 'The web UI has stopped. When it starts again, it will have a new address.',
  noResponse: {
    message: 'halab did not respond.',
    reason: null,
    next: 'Try again in a moment. If halab has stopped, it must be started again first.',
    exitCode: 3,
  },

  // What the page says instead of a halab command (see src/web/advice.ts)
  advice: {
    button: (label: string): string => `the button "${label}"`,
    terminal: (machine: string, command?: string): string =>
      `${command === undefined ? '' : `"${command}" in `}the terminal of ${machine}`,
    labStatus: 'the lab status',
    tickets: 'the list of tickets and exams',
    thisPage: 'this page',
    hostOnly: `If the problem remains, tell your instructor, or see "Troubleshooting" in halab's documentation.`,
  },

  // Panes and code blocks
  resizeLesson: 'Width of the text',
  resizeLab: 'Height of the lab status',
  splitterHelp:
    'Drag or use the arrow keys to resize. Double-click or press Enter for the default.',
  copyCommand: 'Copy the command',
  copyText: 'Copy the text',
  copied: 'Copied',
  copyRefused: 'Press Ctrl+C',

  // Lab status
  labHeading: 'Lab status',
  lab: (name: string): string => `Lab ${name}`,
  labStatus: 'Current lab status',
  updated: (ageSeconds: number): string =>
    ageSeconds < 1.5 ? 'updated just now' : `updated ${formatDuration(ageSeconds)} ago`,
  notPolledYet: 'waiting for data',
  unchanged: 'no changes',
  moreNotices: (noticeCount: number): string => `${noticeCount} more`,
  dc: 'DC',
  dcTooltip: 'Designated Controller: the node that makes decisions for the whole cluster',
  membership: 'membership',
  noMembership: 'no membership',
  inSync: 'in sync',
  connected: 'connected',
  notConnected: 'not connected',
  cableUnplugged: 'cable unplugged',
  more: (count: number): string => `+${count}`,
  allHealthy: 'all healthy',
  unhealthyCount: (resourceCount: number): string => `${resourceCount} unhealthy`,
  noClient: ['No client is running yet:', 'the virtual IP is not in use.'],
  clientPings: (machineName: string, virtualIp: string): string =>
    `${machineName} pings ${virtualIp}`,
  client: 'Client',
  reachable: 'reachable',
  unreachableFor: (seconds: number): string => `no reply for ${seconds} s`,
  cannotPing: 'no ping result',
  lastOutage: (seconds: number): string => `last outage: ${seconds} s`,
  wholeSeconds: (seconds: number): string => `${seconds} s`,
  partitioned: (dcNames: readonly string[]): string =>
    `The cluster is partitioned: ${dcNames.join(' and ')} are each the DC of a separate partition.`,
  duplicateAddress: (ip: string, machines: readonly string[]): string =>
    `Duplicate IP address: ${machines.join(' and ')} each have ${ip}.`,
  allOff: 'All machines are off.',
  someOff: 'At least one machine is off.',
  labDaemonDown: "The lab's virtual switch or fence device is not running.",
  drillRunning: (title: string): string => `Drill: ${title}`,
  step: (title: string, progress: string): string =>
    progress === '' ? title : `${title}: ${progress}`,
  fenceEvent: ({ by: requester, machine, action }: FenceEvent): string =>
    action === 'on'
      ? `${requester} powered ${machine} on`
      : `${requester} fenced ${machine} (${action})`,
  activeFault: (target: string, faultKind: string): string =>
    `Fault active on ${target}: ${faultKind}`,
  failedAction: (resourceId: string, actionAndError: string): string =>
    `Failed action: ${resourceId} ${actionAndError}`,
  drillEnded: ({ title, outageSeconds, status }: DrillSummary & { title: string }): string =>
    `${DRILL_HEADINGS[status]}: ${title}${
      outageSeconds === null ? '' : `. Outage: ${formatSeconds(outageSeconds)}`
    }`,
  network: (name: string): string => `Network ${name}`,
  drbdResource: (resourceName: string): string => `DRBD ${resourceName}`,
  percent: (value: number): string => `${value.toFixed(0)}%`,
  nodeResources: (resourceNames: readonly string[]): string => `has ${resourceNames.join(', ')}`,
  inactiveResources: (resourceNames: readonly string[]): string =>
    `Not running: ${resourceNames.join(', ')}`,

  // Status labels (see cells.ts). With three machines in 80 columns, a cell fits 18 characters.
  cells: {
    power: {
      on: 'on',
      unreachable: 'unreachable',
      off: 'off',
      paused: 'paused',
      absent: 'not created',
    },
    unknown: 'unknown',
    notAMember: 'not a member',
    onlyMember: 'only member',
    withPeers: (peerNodeNames: readonly string[]): string => `with ${peerNodeNames.join(', ')}`,
    members: (count: number): string => `${count} members`,
    link: {
      down: (device: string): string => `${device} down`,
      unused: (device: string): string => `${device} unused`,
      inBond: (device: string, bond: string): string => `${device} (${bond})`,
      fault: (device: string, faultKind: string): string => `${device} ${faultKind}`,
    },
    noVote: 'no vote',
    votesUnknown: 'votes unknown',
    quorate: (votes: number, expected: number): string => `${votes} of ${expected} votes`,
    notQuorate: (votes: number, expected: number): string => `no quorum (${votes}/${expected})`,
    pacemaker: {
      online: 'online',
      standby: 'standby',
      maintenance: 'maintenance',
      pending: 'pending',
      electing: 'no DC yet',
      // Pacemaker is either starting or too busy to respond in time.
      starting: 'no response yet',
      stopped: 'not running',
      offline: 'offline',
      unclean: 'offline, unclean',
      undetected: 'lost, undetected',
      unconfigured: 'not configured',
      unknown: 'unknown',
    } satisfies Record<NodeStatus, string>,
    heartbeat: {
      active: 'active',
      'peer-dead': 'active, peer dead',
      joining: 'joining',
      starting: 'waiting for peer',
      stopped: 'not running',
      dead: 'dead',
      undetected: 'lost, undetected',
      unconfigured: 'not configured',
    } satisfies Record<HeartbeatView['status'], string>,
    holds: (heldResources: string): string => `holds ${heldResources}`,
    holdsUnknown: 'resources unknown',
    inTransition: 'in transition',
    address: {
      assigned: 'assigned',
      notAssigned: 'not assigned',
      duplicate: 'duplicate IP',
      manual: 'added manually',
    },
    problem: {
      blocked: 'blocked',
      failed: 'failed',
      orphaned: 'orphaned',
      'multiple-active': 'duplicate',
      unmanaged: 'unmanaged',
      disabled: 'disabled',
      stopped: 'stopped',
    } satisfies Record<ResourceProblem, string>,
    synced: (percent: number): string => `${percent.toFixed(0)}% synced`,
    lesson: {
      unfit: 'needs a larger lab',
      locked: 'locked',
      open: 'open',
      started: 'started',
      done: 'done',
      skipped: 'skipped',
    },
  },

  // Text that only `halab watch` shows
  watch: {
    rows: {
      machine: 'Machine',
      membership: 'Membership',
      quorum: 'Quorum',
      pacemaker: 'Pacemaker',
      heartbeat: 'Heartbeat',
      heldResources: 'Resources',
      clones: (count: number): string => `${count} clones`,
      drbdDisk: '  disk',
      drbdConnection: '  connection',
    },
    updated: (ageSeconds: number): string => `updated ${ageSeconds} s ago`,
    nextUpdate: (seconds: number): string => `next in ${seconds} s`,
    startLabDaemon: (lab: string): string => `To start it, run: ${halabCommand(lab, 'up')}`,
    showingLastState: 'The last known state is shown below.',
    startMachines: (lab: string): string =>
      `To start the machines, run: ${halabCommand(lab, 'up')}`,
    activeFault: (lab: string, target: string, faultKind: string, time: string): string =>
      `Fault on ${target} since ${time}: ${faultKind}. To revert it: ${halabCommand(lab, 'fault --undo')}`,
    eventAt: (eventDescription: string, time: string): string => `${eventDescription} at ${time}`,
    drillEnded: (
      { title, outageSeconds, status }: DrillSummary & { title: string },
      time: string,
    ): string =>
      `${DRILL_HEADINGS[status]} at ${time}${
        outageSeconds === null ? '' : `: ${formatSeconds(outageSeconds)} outage`
      } (${title})`,
    pingFrom: (machine: string): string => `${machine} pings`,
    reachable: (ip: string): string => `${ip} is reachable`,
    unreachableFor: (ip: string, seconds: number): string => `no reply from ${ip} for ${seconds} s`,
    lesson: (title: string): string => `Lesson: ${title}`,
    allChecksPass: (lab: string): string =>
      `All checks pass. To complete the task, run: ${halabCommand(lab, 'check')}`,
    moreLines: (count: number): string => `${count} more lines (enlarge the terminal to see them)`,
  },

  // Lessons
  lessons: 'Lessons',
  lessonNumber: (number: number, total: number): string => `Lesson ${number} of ${total}`,
  minutes: (count: number): string => `about ${count} minutes`,
  shortMinutes: (count: number): string => `${count} min`,
  currentLesson: (title: string): string => `Your current lesson: ${title}`,
  goToCurrentLesson: 'Go to it',
  startLesson: 'Start this lesson',
  setupStep: (step: string): string => `Starting this lesson will run a setup step: "${step}".`,
  startAnyway: 'Start anyway',
  startingLesson: 'Checking the machines …',
  lessonLocked: 'This lesson unlocks when you finish the earlier ones. You can read it now.',
  prerequisitesMissing:
    'The machines are not in the state that this lesson starts from. A reset sets them up for you. If only some configuration is missing, you can also add it in a terminal.',
  tasks: 'Tasks',
  tasksDone: (doneCount: number, total: number): string => `${doneCount} of ${total} tasks done`,
  taskNumber: (number: number | null, total: number): string =>
    number === null ? 'Challenge' : `Task ${number} of ${total}`,
  taskSolved: (way: SolvedBy): string => `solved ${SOLVED_LABELS[way]}`,
  walkThrough: {
    label: 'Show all commands',
    explanation: 'Tasks that state only a goal then count as solved by the solution.',
  },
  flavourLabel: 'Cluster tool',
  flavourQuestion:
    'Which tool should the lessons show? pcs is usual on Red Hat and Debian, and crmsh on SUSE. You can switch at any time, at the top of the page.',
  challenge: {
    heading: 'Challenge',
    title: (title: string): string => `Challenge: ${title}`,
    offer:
      'This optional challenge states only its requirements. halab saves the VMs when it starts, and restores them when it ends or you begin another lesson.',
    unavailable:
      'The VMs have moved on to another lesson. To take the challenge, reset this lesson and finish it again.',
    start: 'Start the challenge',
    starting: 'Starting the challenge',
    end: 'End the challenge',
    ending: 'Ending the challenge',
    confirmEnd: 'End the challenge and discard its changes to the VMs?',
    solved: 'You have solved the challenge. End it to restore the VMs and continue.',
  },
  prediction: {
    title: (question: string): string => `Your prediction (optional): ${question}`,
    predicted: 'You predicted',
    observed: 'Observed',
  },
  taskCurrent: 'current',
  taskDebrief: 'Task done',
  nextBelow: (title: string): string => `Continue below with "${title}".`,
  taskPrefix: (number: number): string => `Task ${number}: `,
  liveChecks: 'Checks (updated live)',
  passedCount: (passedChecks: number, totalChecks: number): string =>
    `${passedChecks} of ${totalChecks} passed`,
  checksPending: 'Waiting for the first results from the machines.',
  check: 'Check',
  checking: 'Checking …',
  taskNotDone: 'The task is not done yet. The checks found:',
  noticed: (commonMistake: string): string => `Note: ${commonMistake}`,
  hint: (left: number): string => (left === 0 ? 'No more hints' : `Hint (${left} left)`),
  hintTitle: (number: number): string => `Hint ${number}`,
  solution: 'Solution',
  confirmSolution: 'Show the solution?',
  confirmSolutionDetail:
    'You learn more if you solve the task yourself. The last hint gives most of the answer.',
  showSolution: 'Show solution',
  coldStart: {
    journal: (machine: string): string => `Problems in the journal of ${machine}`,
    kept: 'The last cold start did not pass, and halab has kept that state.',
    inspect: 'Inspect the machines as they were at the failure',
    inspecting: 'The machines show a failed cold start. Changes to them will be discarded.',
    returnToWork: 'Return to your work',
    restoring: (isInspecting: boolean): string =>
      isInspecting ? 'Restoring the failed cold start' : 'Restoring your work',
  },
  runAsRoot: describeTargets,
  drills: 'Drills',
  drillsIntro: 'A drill injects a fault, checks how the cluster responds, and reverts the fault.',
  drillsLocked: 'These drills unlock when all tasks are done.',
  postponeDrill: 'Run it later',
  drillPostponed: (title: string): string =>
    `To finish the lesson, run the drill "${title}" above.`,
  runDrill: 'Run the drill',
  runAgain: 'Run it again',
  drillPassed: (outageSeconds: number | null): string =>
    outageSeconds === null ? 'passed' : `passed, ${formatSeconds(outageSeconds)} outage`,
  injectedFault: (description: string): string => `Fault: ${description}`,
  outage: (seconds: number, recovered: boolean, longestSeconds = seconds): string => {
    const duration = formatOutageDuration({ seconds, longestSeconds });
    return recovered ? `Outage: ${duration}` : `Service still down after ${duration}`;
  },
  outageLimit: (seconds: number | null): string =>
    seconds === null
      ? 'In this drill, the service is expected to stay down while the fault is active.'
      : `The outage may last at most ${seconds} s.`,
  timeline: {
    outageStart: 'outage starts',
    phases: {
      detection: 'detection',
      fencing: 'fencing',
      stop: 'stop',
      promotion: 'promotion',
      start: 'start',
      client: 'client recovery',
      unknown: 'phases unknown:',
    },
    phaseDuration: (phase: string, seconds: number): string => `${phase} ${formatSeconds(seconds)}`,
    firstResponse: (seconds: number): string => `first response after ${formatSeconds(seconds)}`,
    noOutage: 'no outage',
    answered: (client: string): string => `${client} got a response`,
    lost: 'no response',
    lostSamples: (requestCount: number): string => `${requestCount} lost`,
    phaseSummary: (phaseDurations: readonly string[]): string =>
      `Phases: ${phaseDurations.join(', ')}.`,
    lostSummary: (client: string, count: number): string =>
      `${client} lost ${count === 1 ? 'one sample' : `${count} samples`}.`,
    explanation: 'Settings and log lines',
    saveAs: (format: string): string => `Save as ${format}`,
  },
  lessonDone: 'You have finished this lesson.',
  takeaways: 'What you have learned',
  manPages: (manPages: readonly string[]): string =>
    `Man pages for further reading (installed on the VMs): ${manPages.join(', ')}`,
  nextLesson: (title: string): string => `Next lesson: ${title}`,
  /** Avoids "the course is finished", because some lessons may need a larger lab. */
  noLessonsLeft: 'You have finished every lesson that this lab can run.',
  reset: 'Reset this lesson',
  confirmReset: (title: string): string => `Reset the lab to the start of "${title}"?`,
  resetReopens: (lessonTitles: readonly string[]): string =>
    `These later lessons build on this one, so your progress in them will be cleared: ${lessonTitles.join(', ')}.`,
  confirmResetButton: 'Reset the lab',
  cancel: 'Cancel',
  stop: 'Stop',
  startMachines: 'Start the machines',
  shutDown: 'Shut down',
  confirmShutDown: 'Shut down the machines?',
  confirmShutDownDetail:
    'The machines keep their disks, and you can start them again from this page. Anything that is running in the terminals will stop.',
  confirmShutDownButton: 'Shut down the machines',
  next: (nextStep: string): string => `Next: ${nextStep}`,

  // Incidents. The guided CLI uses some of these too.
  incidents: {
    title: 'Practise on a broken cluster',
    intro:
      'halab breaks a working cluster and gives you the ticket of a user. Find the cause and repair it. Incidents run on VMs of their own, so your course stays as it is.',
    askInstructor: 'In a class, your instructor starts incidents.',
    openDesk: `To choose it, run \`${halabCommand('incident', 'desk')}\` in another terminal on the host.`,
    ticket: 'Ticket',
    tickets: 'Tickets and exams',
    severalCauses:
      'One ticket can have several causes. halab prefers one that you have not solved.',
    level: 'Level',
    anyLevel: 'any level',
    levelOf: (level: string): string => `Level: ${level}`,
    ticketProgress: ({ course, levels, solved, incidents }: TicketSummary): string =>
      `${course}; ${levels.join(', ')}; ${solved} of ${incidents} solved`,
    start: 'Start',
    startTicket: (title: string): string => `Start: ${title}`,
    startAny: 'Start any ticket',
    startAnother: 'Choose another ticket',
    confirmDiscardDetail: 'The new incident replaces the machines, with all your changes on them.',
    confirmDiscardButton: 'Discard and start',
    preparing:
      'The ticket appears when the cluster is ready. The first incident on a cluster takes longer, because halab builds that cluster.',
    elapsed: 'Open for',
    confirmTests: 'Run the failover tests?',
    confirmTestsButton: 'Run the tests',
    results: {
      passed: 'The incident is resolved.',
      failed: 'The incident is not resolved yet.',
      unknown: 'The repair could not be checked, which costs you nothing.',
    },
    giveUp: 'Give up',
    confirmGiveUp: 'End the incident and show its cause?',
    confirmGiveUpDetail: 'The cluster stays broken, so that you can follow the debrief on it.',
    confirmGiveUpButton: 'Show the cause',
    givenUp: 'You gave up. The cluster stays as you left it.',
    figures: {
      timeToRepair: 'Time to repair (without checks)',
      timeSpent: 'Time spent (without checks)',
      downtime: 'Client downtime',
      lostRecords: 'Records lost',
      hintsUsed: 'Hints used',
      unknown: 'unknown',
    },
    timeline: 'Timeline',
    debrief: 'Debrief',
  },

  // Titles of running actions
  actions: {
    check: (task: string): string => `Checking "${task}"`,
    drill: (title: string): string => `Running the drill "${title}"`,
    begin: (lesson: string): string => `Starting "${lesson}"`,
    reset: (lesson: string): string => `Resetting to the start of "${lesson}"`,
    startIncident: 'Starting an incident',
    checkRepair: 'Checking the repair',
    giveUp: 'Ending the incident',
    startExam: 'Starting the exam',
    submitExam: 'Grading your work',
    inspectExam: 'Restoring the submitted VMs',
    giveUpExam: 'Ending the exam',
    up: 'Starting the machines',
    down: 'Shutting down the machines',
    poll: 'Checking the machines',
  },

  // Terminals
  terminals: 'Terminals',
  terminalLabel: (machine: string): string => `Terminal on ${machine}`,
  secondTerminal: (machine: string): string => `${machine} (2)`,
  openSecondTerminal: 'Second terminal',
  closeSecondTerminal: 'Close this terminal',
  showAllTerminals: 'Show all',
  showOneTerminal: 'Show one',
  terminalKeys: 'Ctrl+Shift+C copies, Ctrl+Shift+V pastes, F6 leaves the terminal',
  screenReaderMode: 'Screen reader mode',
  openingShell: (machine: string): string => `Opening a shell on ${machine} …`,
  noShellReason: {
    unreachable: (machine: string): string => `${machine} is unreachable.`,
    off: (machine: string): string => `${machine} is off.`,
    busy: 'The shell is unavailable while halab is working on the machines.',
    paused: (machine: string): string => `${machine} is paused.`,
    absent: (machine: string): string => `${machine} has not been created.`,
  },
  noShell: (reason: string): string =>
    `${reason} A new shell will open automatically as soon as possible.`,
  terminalDisconnected: 'No connection to halab.',

  // Announcements for screen readers
  announcements: {
    task: (title: string): string => `Task done: ${title}`,
    lesson: (title: string): string => `Lesson done: ${title}`,
    drill: (title: string, status: VerdictStatus): string => `${DRILL_HEADINGS[status]}: ${title}`,
    ticket: (title: string): string => `New ticket: ${title}`,
    resolved: (title: string): string => `Incident resolved: ${title}`,
    partitioned: 'The cluster is partitioned.',
    disconnected: 'No connection to halab.',
    reconnected: 'Reconnected to halab.',
  },
} as const;
