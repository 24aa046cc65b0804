import { formatList } from '../util/format-list.ts';
import { isSameAgent } from './agents/index.ts';
import { definePacemakerCheck } from './check.ts';
import { defineMessages } from './messages.ts';
import { findResources, formatSelector, type Selector, selectorSchema } from './selector.ts';
import { failed, passed } from './verdict.ts';

const message = defineMessages({
  'absent.expected': (selector: Selector) =>
    `The cluster does not have ${formatSelector(selector)}`,
  'absent.ok': () => 'No such resource is configured.',
  'absent.still-configured': ({ ids: resourceIds }: { ids: string[] }) =>
    `${formatList(resourceIds)} ${resourceIds.length === 1 ? 'is' : 'are'} still in the cluster configuration, but should be removed.`,
  'absent.orphaned': ({ id: resourceId, nodes }: { id: string; nodes: readonly string[] }) =>
    `${resourceId} was removed from the configuration, but Pacemaker still lists it as an orphaned resource on ${formatList(nodes)}.`,
});

/** Checks that no matching resource is configured or still running as an orphan. */
export const absentCheck = definePacemakerCheck(selectorSchema, {
  describe: (selector) => message('absent.expected', selector),
  evaluate(selector, view) {
    const ids = findResources(view, selector).map(({ id }) => id);
    if (ids.length > 0) return failed(message('absent.still-configured', { ids }));
    const orphan = view.status.resources.find(
      ({ agent, orphaned }) => orphaned && isSameAgent(agent, selector.agent),
    );
    if (orphan === undefined) return passed(message('absent.ok'));
    return failed(message('absent.orphaned', { id: orphan.id, nodes: orphan.nodes }));
  },
});
