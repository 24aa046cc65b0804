/** The id of a lesson's cold-start trial among its drills. */
export const COLD_START_ID = 'cold-start';

/** What a cold-start trial does. halab shows this text if lesson.md has none for the trial. */
export const COLD_START_TEXT = `A service that works now may not start again. halab saves your work, shuts down
all machines, and boots them from their disks. If the lesson starts the cluster
by hand, halab does that too. It then checks your work again, tests the service
on each node, and restores the machines to how you left them.`;
