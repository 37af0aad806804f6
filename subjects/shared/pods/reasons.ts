import { describePod } from './lookup.js';
import type { PodEvent, PodReport, TemplateChange } from './state.js';

/** Gives a pod's status with the newest warning event, which says why a pull, a mount or a creation failed. */
export function describeReason({ pod, events }: Pick<PodReport, 'pod' | 'events'>): string {
  const isDetailed = ({ type, message }: PodEvent) => type === 'Warning' && !/^(Error: \w+$|Back-off )/.test(message);
  const warning = events.find(isDetailed);
  const gist = warning?.message.replace(/^(\(combined[^)]*\): )?Error( creating)?: /, '').slice(0, 60) ?? '';
  const status = describePod(pod);
  return warning && !status.includes(gist) ? `${status}; ${warning.reason}: ${warning.message}` : status;
}

interface KnownReason {
  readonly pattern: RegExp;
  /** A phrase that follows "because". Here and in `advice`, `$1` is a group of the pattern. */
  readonly claim: string;
  readonly advice: string;
}

const KNOWN_REASONS: readonly KnownReason[] = [
  {
    pattern: /exceeded quota: ([\w.-]+)/,
    claim: 'resourcequota/$1 is used up',
    advice:
      'Raise the quota, or free some of it: see `kubectl describe resourcequota $1`. A rolling update needs room for its extra pods, unless maxSurge is 0',
  },
  {
    pattern: /failed quota: ([\w.-]+)/,
    claim: 'resourcequota/$1 requires requests or limits',
    advice: 'Set them on every container, or change the quota: see `kubectl describe resourcequota $1`',
  },
  {
    pattern: /(?:usage|ratio) per (?:Container|Pod)|must be less than or equal to \S+ limit/,
    claim: 'its resources do not fit a LimitRange',
    advice: "Change the LimitRange, or the containers' requests and limits: see `kubectl describe limitrange`",
  },
  {
    pattern: /\b(secret|configmap|serviceaccount) "([\w.-]+)" not found/,
    claim: '$1/$2 does not exist',
    advice: 'Create $1/$2, or correct its name in the pod template. Until then, do not restart the pods that still run',
  },
  {
    pattern: /couldn't find key (\S+) in (Secret|ConfigMap) [\w-]+\/([\w.-]+)/,
    claim: 'the $2 $3 has no key $1',
    advice:
      'Add the key $1 to the $2 $3, or correct the pod template. Until then, do not restart the pods that still run',
  },
  {
    pattern: /failed calling webhook "([^"]+)"/,
    claim: 'the admission webhook $1 does not answer',
    advice: 'Repair the service behind the webhook $1. Until then, do not restart the pods that still run',
  },
  {
    pattern: /(admission webhook|ValidatingAdmissionPolicy|PodSecurity) ["']([^"']+)/,
    claim: '$1 $2 rejects its pods',
    advice: 'Make the pod template comply with $1 $2, or ask the owner of that policy for an exemption',
  },
  {
    pattern: /ProgressDeadlineExceeded/,
    claim: 'its rollout has passed its deadline',
    advice: 'Find the new pods with `kubectl get pods`. If they are only slow to start, raise progressDeadlineSeconds',
  },
];

export function explainReason(reason: string, namespace: string): Omit<KnownReason, 'pattern'> | undefined {
  for (const { pattern, claim, advice } of KNOWN_REASONS) {
    const fill = (text: string) => pattern.exec(reason)?.[0].replace(pattern, text) ?? '';
    if (pattern.test(reason))
      return { claim: fill(claim), advice: fill(advice).replace('`kubectl', `\`kubectl -n ${namespace}`) };
  }
  return undefined;
}

/** Template fields, each with the words that Kubernetes uses when it objects to them. */
const FIELD_WORDS: readonly (readonly [field: RegExp, words: RegExp])[] = [
  [/\.imagePull/, /ErrImage|ImagePull/],
  [/^spec\.(nodeSelector|affinity)/, /affinity|selector/],
  [/^spec\.tolerations/, /taint/],
  [/^spec\.topologySpread/, /topology spread/],
  [/\.hostPort$/, /free ports|hostPort/],
  [/\.claimName$/, /volume/i],
];

/** Checks whether Kubernetes' reason names a changed field, or an image or object that the field now refers to. */
export function namesChange(reason: string, { path, references = [] }: TemplateChange): boolean {
  const words = reason.split(/[\s"',;()[\]]+/).map((word) => word.replace(/[.:]$/, ''));
  const [, bound, resource] = /\.resources\.(requests|limits)\.(.+)/.exec(path) ?? [];
  const setting = /(?:securityContext\.|\.(?=host[A-Z]))(\w+)/.exec(path)?.[1];
  // A quota counts requests and limits separately.
  const otherBound = `${bound === 'limits' ? 'requests' : 'limits'}.${resource}`;
  return (
    references.some((name) => words.includes(name)) ||
    (resource !== undefined && reason.replaceAll(otherBound, '').includes(resource)) ||
    (setting !== undefined && reason.includes(setting)) ||
    FIELD_WORDS.some(([field, said]) => field.test(path) && said.test(reason))
  );
}
