import type { SubjectContexts } from '../../activities/subject-context.js';
import type { Labels, Workload } from '../../src/domain/dispatch/alert-labels.js';
import type { AlertEstate } from '../../src/domain/dispatch/resolve-alert.js';
import { buildKubectlQuery, KUBERNETES } from '../../src/tools/kubernetes.js';

/** The kinds that a name is looked up in, by preference, each with the other words that people use for it. */
const KINDS: Readonly<Record<string, readonly string[]>> = {
  deployment: ['deploy'],
  statefulset: ['sts'],
  daemonset: ['ds'],
  cronjob: [],
  job: [],
  pod: [],
  service: ['svc'],
  persistentvolumeclaim: ['pvc', 'claim', 'volume'],
  ingress: [],
};

const NAME = /^[a-z\d]([a-z\d.-]{0,61}[a-z\d])?$/;
const MAX_WORDS = 60;
const MAX_GUESSED_NAMESPACES = 3;

/** Returns the words of each row that a `kubectl get` prints, or `null` if it failed. */
type ListRows = (args: string) => Promise<readonly (readonly string[])[] | null>;

/** Finds the Kubernetes object, or else the namespace, that the words of a question name. */
export async function findWorkloadInWords(
  allWords: readonly string[],
  estate: AlertEstate,
  contexts: SubjectContexts,
): Promise<Workload | undefined> {
  const words = allWords.filter((word) => NAME.test(word)).slice(0, MAX_WORDS);
  const declared = [...estate.services.values()].flatMap(({ kubernetes }) => kubernetes?.namespace ?? []);
  const known = words.find((word) => declared.includes(word));
  const context = contexts.get(estate.placeWorkload({ namespace: known ?? '' }, () => true).subject);
  if (!context?.subject.tools?.includes(KUBERNETES)) return undefined;
  const list: ListRows = async (args) => {
    const { status, body } = await context.observer.http(buildKubectlQuery(`get ${args}`));
    return status === 200 ? body.split('\n').map((row) => row.split(/ +/)) : null;
  };
  const namespaces = await findNamespaces(words, list);
  const [namespace] = namespaces;
  const found = await findObjects(words, namespaces, list);
  // A workload often has the name of its namespace, and must not hide the one that was meant.
  const others = found.filter(({ name }) => name !== namespace);
  const objects = others.length > 0 ? others : found;
  const isKindNamed = ({ kind = '' }: Workload) => [kind, ...(KINDS[kind] ?? [])].some((word) => words.includes(word));
  const best = objects.find(isKindNamed) ?? objects[0];
  const isAmbiguous = objects.some((one) => one.name === best?.name && one.namespace !== best?.namespace);
  if (best && !isAmbiguous) return best;
  return namespace === undefined ? undefined : { namespace };
}

/** An account with only a Role cannot list namespaces. The words that stand where a namespace would are then tried. */
async function findNamespaces(words: readonly string[], list: ListRows): Promise<readonly string[]> {
  const isPlaced = (_: string, at: number) =>
    /^(in|namespace|ns|n)$/.test(words[at - 1] ?? '') || words[at + 1] === 'namespace';
  const placed = words.filter(isPlaced);
  const all = await list("namespaces --no-headers | awk '{print $1}'");
  if (all) {
    const [named = []] = [placed, words]
      .map((some) => some.filter((word) => all.some(([name]) => name === word)))
      .filter(({ length }) => length > 0);
    return [...new Set(named)].slice(0, MAX_GUESSED_NAMESPACES);
  }
  const tried = [...new Set(placed)].slice(0, MAX_GUESSED_NAMESPACES).map(async (word) => {
    const pods = await list(`pods -n ${word} --no-headers | wc -l`);
    return Number(pods?.[0]?.[0]) > 0 ? word : [];
  });
  return (await Promise.all(tried)).flat();
}

async function findObjects(words: readonly string[], namespaces: readonly string[], list: ListRows) {
  const lists = Object.keys(KINDS).flatMap((kind) =>
    (namespaces.length > 0 ? namespaces : [undefined]).map(async (own) => {
      const rows = await list(`${kind} ${own ? `-n ${own}` : '-A'} --no-headers | awk '{print $1, $2}'`);
      return (rows ?? []).flatMap((row): Workload | [] => {
        const [namespace = '', name = ''] = own ? [own, ...row] : row;
        return words.includes(name) ? { namespace, kind, name, pod: kind === 'pod' ? name : undefined } : [];
      });
    }),
  );
  return (await Promise.all(lists)).flat();
}

/** Returns the labels that an alert about the workload would have. */
export const toAlertLabels = ({ namespace, kind, name }: Workload): Labels => ({
  namespace,
  ...(kind && name && { [kind === 'job' ? 'job_name' : kind]: name }),
});
