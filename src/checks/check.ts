import type * as z from 'zod';
import type { GuestCommand } from '../cluster/collect.ts';
import type { Machine } from '../lab/state/machine.ts';
import { type ClusterView, getClusterView } from './cluster-view.ts';
import type { CheckContext } from './machines.ts';
import type { Message } from './messages.ts';
import { type CheckResult, isCheckResult } from './verdict.ts';

/** A kind of check. `Spec` is the parsed value of the kind's key in lesson.yaml. */
export interface CheckKind<Spec> {
  /** Returns a message that states what the check requires. It does not depend on cluster state. */
  readonly describe: (spec: Spec, machines: readonly Machine[]) => Message;
  /** Evaluates the check against one snapshot of the cluster state. It must be a pure function. */
  readonly evaluate: (spec: Spec, context: CheckContext) => CheckResult;
  /** Returns the machines whose state the check reads. The cluster nodes are always included. */
  readonly getMachines?: (spec: Spec, machines: readonly Machine[]) => readonly string[];
  /** Returns the extra shell commands to run on the VMs, because the check reads their output. */
  readonly getCommands?: (spec: Spec, machines: readonly Machine[]) => readonly GuestCommand[];
  /**
   * Returns shell commands that depend on an earlier observation, such as one command per resource.
   * A check with this method is expensive: halab evaluates it only after the task's other checks
   * have passed, in a further observation that runs these commands.
   */
  readonly getFollowUpCommands?: (spec: Spec, context: CheckContext) => readonly GuestCommand[];
  /**
   * Set if `evaluate` itself decides when missing evidence makes the result unknown. Otherwise the
   * result is unknown whenever `evaluate` reads a part of the state that timed out.
   */
  readonly handlesMissingEvidence?: true;
  /** Set if the check reads the Corosync membership, which is expensive to collect. */
  readonly needsMembership?: true;
  /** Set if the check reads the fencing history, which costs one more process per node. */
  readonly needsFencingHistory?: true;
}

/**
 * Defines a type of check that lessons can use in lesson.yaml, such as `address`. It combines the
 * Zod schema of the check's settings with the check's implementation. The implementation receives
 * the settings as `spec`, whose TypeScript type is inferred from the schema.
 */
export const defineCheck = <Schema extends z.ZodType>(
  schema: Schema,
  kind: CheckKind<z.infer<Schema>>,
): CheckKind<z.infer<Schema>> & { readonly schema: Schema } => ({ ...kind, schema });

/**
 * Defines a check whose `evaluate` also receives Pacemaker's status and configuration. If those are
 * unavailable, the check's result is the reason that `getClusterView` gives.
 */
export const definePacemakerCheck = <Schema extends z.ZodType>(
  schema: Schema,
  kind: Omit<CheckKind<z.infer<Schema>>, 'evaluate'> & {
    readonly evaluate: (
      spec: z.infer<Schema>,
      view: ClusterView,
      context: CheckContext,
    ) => CheckResult;
  },
) =>
  defineCheck(schema, {
    ...kind,
    evaluate(spec, context) {
      const view = getClusterView(context);
      return isCheckResult(view) ? view : kind.evaluate(spec, view, context);
    },
  });
