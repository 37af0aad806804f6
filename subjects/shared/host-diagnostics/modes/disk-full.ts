import type { Target } from '../../../../src/domain/ids.js';
import { getFileName } from '../../../../src/domain/text/plain-text.js';
import { type ChangeAction, getTargetItem, getTargetNode } from '../../../../src/subject/action.js';
import type { Assessment, RepairPlan } from '../../../../src/subject/candidate.js';
import type { FailureMode } from '../../../../src/subject/failure-mode.js';
import type { CheckVerdict } from '../../../../src/subject/health-check.js';
import { isDown } from '../../node-view.js';
import { refuted, supported, undecided, withFacts } from '../../verdicts/assessment.js';
import { allOf, no, unknown, yes } from '../../verdicts/verdict.js';
import { buildStrayFilesQuery, findFullVolume } from '../state.js';
import { findUnit, getHostState, getMinFreeRatio, type HostsState, type HostView } from '../view.js';
import { HOLDING_DIR, type StrayFile } from '../volume.js';

export function defineDiskFull<P extends HostsState>(view: HostView<P>): FailureMode<P> {
  const { explains, lookalikes, advice, reported } = view.disk;
  const hasSpace = reported?.hasSpace ?? ((state: P, node: Target) => checkVolumes(view, state, node));
  return {
    id: 'disk-full',
    title: "a node's data disk is full, or nearly so",
    advice: ['Delete old logs and other files that are not data, or enlarge the disk.', advice]
      .filter(Boolean)
      .join(' '),
    explains,
    diagnose({ state, target: node }) {
      const [host, volume] = [findUnit(state, node)?.host, findVolume(view, state, node)];
      if (!reported && !volume) return [];
      const queries = [
        ...(reported?.listQueries(state, node) ?? []),
        ...(host && volume ? [buildStrayFilesQuery(host, volume)] : []),
      ];
      const status = view.find(state, node);
      // Free space alone does not bring back a process that has exited.
      const movable = status && isDown(status) ? [] : listStrayFiles(view, state, node);
      return {
        claim: `the disk of ${node} is nearly full`,
        queries,
        ...(movable.length > 0 && { repair: planMove(node, movable) }),
        assess(facts): Assessment {
          const { verdict, reason } = hasSpace(facts.state, node);
          if (verdict === 'unknown') return undecided(reason, { checkNext: `\`df\` on the host of ${node}` });
          const answers = queries.flatMap((query) => facts.getResponse(query)?.evidence ?? []);
          const ids = [facts.stateId, ...answers.flatMap(({ id, exit }) => (exit === null ? [] : id))];
          if (verdict === 'yes') return refuted(reason, { against: ids });
          const strays = listStrayFiles(view, facts.state, node);
          const clues = [reason, ...strays.map(summariseStray)].map((text) => ({ text, id: facts.stateId }));
          const found = withFacts(supported(0.9, reason + describeStrays(strays), { for: ids }), ...clues);
          // A disk can be full for a long time without harm, so a cause that the node itself shows comes first.
          if (!reported && movable.length === 0) return { ...found, confidence: 0.6 };
          return { ...found, outranks: lookalikes };
        },
      };
    },
    actions: [defineMove(view)],
    isGone: (state, node) => allOf(view.checkServing(state, node), hasSpace(state, node)),
  };
}

const findVolume = <P extends HostsState>(view: HostView<P>, state: P, node: Target) =>
  findFullVolume(getHostState(state, node), getMinFreeRatio(view));

function checkVolumes<P extends HostsState>(view: HostView<P>, state: P, node: Target): CheckVerdict {
  const full = findVolume(view, state, node);
  if (full) return no(`the data disk ${full.mount} of ${node} has less than ${100 * getMinFreeRatio(view)}% free`);
  return getHostState(state, node)?.volumes.some(({ data }) => data.length > 0)
    ? yes(`the data disks of ${node} have free space`)
    : unknown(`free disk space on ${node} is not known`);
}

/** Lists the files that filled the volume, are not data, and would fit on another volume of the same host. */
function listStrayFiles<P extends HostsState>(view: HostView<P>, state: P, node: Target): readonly StrayFile[] {
  const { volumes = [], strays = [] } = getHostState(state, node) ?? {};
  const full = findVolume(view, state, node);
  const home = volumes.findLast(({ mount }) => mount === '/' || HOLDING_DIR.startsWith(mount));
  // At least half of the destination's free space must remain.
  return full && home && home.mount !== full.mount ? strays.filter(({ bytes }) => 2 * bytes < home.free) : [];
}

function describeStrays(files: readonly StrayFile[]): string {
  const listed = files.map(({ path, bytes }) => `${path} (${Math.round(bytes / 2 ** 20)} MiB)`).join(', ');
  return listed && `; files written in the last hour that are not in a data directory: ${listed}`;
}

const summariseStray = ({ path, bytes }: StrayFile): string =>
  `${getFileName(path)} (${Math.round(bytes / 2 ** 20)} MiB) was written in the last hour, and is not in a data directory`;

const planMove = (node: Target, files: readonly StrayFile[]): RepairPlan => ({
  title: `move ${files.map(({ path }) => getFileName(path)).join(' and ')} off the disk of ${node}`,
  wouldHaveRefuted: `evidence that only the node's own data fills the disk of ${node}`,
  effect: `${node} has free space again, and the file is kept on another disk of the same host`,
  risk: 'a process that is still writing to the file will keep filling the disk',
  steps: files.map(({ path }) => ({ kind: 'action', action: 'move-file-aside', target: `${node} ${path}` })),
});

const defineMove = <P extends HostsState>(view: HostView<P>): ChangeAction<P> => ({
  name: 'move-file-aside',
  usage: 'move a large stray file to another disk; the target is "NODE PATH"',
  cures: ['disk-full'],
  needsHost: true,
  precondition(state, target) {
    const [node, file] = [getTargetNode(target), getTargetItem(target)];
    if (getHostState(state, node) === null) return unknown(`the disk usage of ${node} is not known`);
    return listStrayFiles(view, state, node).some(({ path }) => path === file)
      ? yes(`${file} is filling the disk and is not a data file`)
      : no(`the targeted file is not filling any disk of ${node}`);
  },
  changes: [(target) => ({ kind: 'move', path: getTargetItem(target) })],
  rulesOutData: view.disk.rulesOutData,
  timeoutMs: 300_000,
});
