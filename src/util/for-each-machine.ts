/**
 * Runs `work` for all machines concurrently. Waits for every call even if one fails, so that no
 * work is still running when the caller sees the error.
 * @throws The error of the first machine in the list that failed.
 */
export async function forEachMachine<T>(
  machines: readonly string[],
  work: (machine: string) => Promise<T>,
): Promise<T[]> {
  const outcomes = await Promise.allSettled(machines.map(work));
  return outcomes.map((outcome) => {
    if (outcome.status === 'rejected') throw outcome.reason;
    return outcome.value;
  });
}
