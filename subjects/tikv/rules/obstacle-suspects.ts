import type { Target } from '../../../src/domain/ids.js';
import type { ShellCall } from '../../../src/domain/query.js';
import { askHostState, askNft, askWhoFilters } from '../../obstacles/state.js';
import type { Cure, Suspect } from '../../protocol.js';
import { open, refuted, supported, undecided } from '../../verdicts/assessment.js';
import { targetOf } from '../actions/obstacles.js';
import type { CauseName } from '../causes.js';
import { type Obstacle, type ObstacleKind, obstaclesAt, whereObstructed } from '../picture/obstacles.js';
import { hostStateOf } from '../picture/volumes.js';
import type { TikvPicture } from '../picture.js';
import { PROGRAMS } from '../processes.js';
import { flappingLinkOf, linkFlapping, mayFlap } from './flapping-suspect.js';

type TikvSuspect = Suspect<TikvPicture>;

/** What such an obstacle looks like from outside. */
const LIKE_ONE: readonly CauseName[] = ['link-loss', 'peer-link-loss', 'link-slow', 'cpu-starved', 'grpc-paused'];

/** Where the hosts can be asked, what stands in the way there is suspected; what is found explains what only looks like it. */
export function withObstacles(
  store: Target,
  picture: TikvPicture,
  suspects: readonly TikvSuspect[],
): readonly TikvSuspect[] {
  const node = whereObstructed(picture, store);
  const unit = picture.units?.find((one) => one.node === node);
  if (!unit || !picture.hosts) return suspects;
  const look = askHostState(unit, PROGRAMS);
  const isOfNft = hostStateOf(picture, node)?.filter?.some(({ nft }) => nft);
  return [
    suspectFor('packet-filter', { node, picture, look: isOfNft ? askNft(unit) : look }),
    suspectFor('slow-queue', { node, picture, look }),
    linkFlapping(unit, picture),
    ...suspects.map((suspect) =>
      LIKE_ONE.some((name) => name === suspect.cause.class) ? unless(look, { node, suspect }) : suspect,
    ),
  ];
}

/** What a link that comes and goes looks like, too. */
const LIKE_FLAPPING: readonly CauseName[] = LIKE_ONE.filter((name) => name !== 'cpu-starved');

/** Refuted while something on that host explains it, and open while its link may go again. */
const unless = (
  look: ShellCall,
  { node, suspect }: { readonly node: Target; readonly suspect: TikvSuspect },
): TikvSuspect => ({
  ...suspect,
  assess(facts) {
    const assessed = suspect.assess(facts);
    const found = obstaclesAt(facts.picture, node)?.[0] ?? flappingLinkOf(facts.picture, node);
    if (assessed.status === 'refuted') return assessed;
    const isFlappingToo = LIKE_FLAPPING.some((name) => name === suspect.cause.class);
    if (!found && isFlappingToo && mayFlap(facts.picture, node))
      return open(0.3, `the host of ${node} may have lost its link for a moment`);
    if (!found) return assessed;
    const told = facts.answer(look)?.evidence.id ?? null;
    return refuted(`what stands on the host of ${node} explains it`, { against: [told, facts.pictureId] });
  },
});

const WORDS: Readonly<
  Record<ObstacleKind, { readonly what: string; readonly action: string; readonly decides: string }>
> = {
  'packet-filter': {
    what: 'packet-filter rule',
    action: 'delete-filter-rule',
    decides: '`iptables-save -c` as root',
  },
  'slow-queue': { what: 'queue', action: 'delete-queue', decides: '`tc qdisc show`' },
};

const MOST_FILES = 3;

interface Place {
  readonly node: Target;
  readonly picture: TikvPicture;
  readonly look: ShellCall;
}

function suspectFor(kind: ObstacleKind, { node, picture, look }: Place): TikvSuspect {
  const { what, decides } = WORDS[kind];
  const found = obstaclesAt(picture, node, kind) ?? [];
  const isRule = kind === 'packet-filter' && found.length > 0;
  const origin = isRule ? askWhoFilters(look.host) : null;
  return {
    cause: { class: kind, target: node },
    claim: `a ${what} on ${node} stands between it and others`,
    looks: [look, ...(origin ? [origin] : [])],
    assess(facts) {
      const answer = facts.answer(look);
      if (!answer) return open(0.3, 'its host was not queried yet');
      const now = obstaclesAt(facts.picture, node, kind);
      const ids = [answer.evidence.id, facts.pictureId];
      if (now === null) return undecided(`the host does not show whether there is a ${what}`, `${decides} on ${node}`);
      if (now.length === 0) return refuted(`no ${what} on ${node} stands in the way`, { against: ids });
      const owner = origin && facts.answer(origin);
      const files = owner?.evidence.exit === 0 ? owner.body.trim().split('\n').slice(0, MOST_FILES) : [];
      const by = files.length > 0 ? `; ${files.join(', ')} may put it back` : '';
      const words = now.map((one) => `on ${node} a ${what} ${one.words}: ${one.name}`).join('; ');
      return supported(0.97, `${words}${by}`, { for: [...ids, by === '' ? null : (owner?.evidence.id ?? null)] });
    },
    ...(found.length > 0 ? { cure: removal(kind, found) } : {}),
  };
}

function removal(kind: ObstacleKind, found: readonly Obstacle[]): Cure {
  const { what, action } = WORDS[kind];
  const node = found[0]?.node ?? '';
  return {
    title: `delete ${found.length === 1 ? `the ${what}` : `${found.length} ${what}s`} on ${node}`,
    wouldHaveRefuted: `a host of ${node} without a ${what} that meets what the cluster says`,
    effect: `${node} and the other nodes hear each other as before`,
    risk: 'if somebody wants it there, that ends; it can be put back as it was',
    steps: found.map((one) => ({ kind: 'action', action, target: targetOf(one) })),
  };
}
