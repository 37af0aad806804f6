import type { ErrorCode } from '../errors.js';
import type { ProposalId } from '../ids.js';
import type { Said } from './approval.js';
import type { Ruling, StepDraft } from './proposal.js';

/** Update `amend`: a person answers the pending proposal with other steps. A wish, not an approval. */
export interface Amendment extends Said {
  readonly proposal: ProposalId;
  readonly basisHash: string;
  readonly note: string;
  readonly steps: readonly StepDraft[];
  /** Default: its steps. */
  readonly title?: string;
  /** What it brings. Default: what its steps say. */
  readonly effect?: string;
  /** What it may cost. Default: that its author names none. */
  readonly risk?: string;
}

/** What the plan says of itself. Nothing is taken over from the one that it replaces: that was said of other steps. */
export function ownWords({ steps, by, title, effect, risk }: Amendment) {
  const words = steps
    .map((step) => (step.kind === 'action' ? `${step.action} ${step.target}` : step.describe))
    .join(', ');
  return {
    title: title ?? cut(words, MOST_CHARACTERS.title),
    effect: effect ?? cut(words, MOST_CHARACTERS.effect),
    risk: risk ?? `${by} names none`,
  };
}

const cut = (text: string, most: number): string => (text.length <= most ? text : `${text.slice(0, most - 1)}…`);

/** What became of an amendment. */
export type Amended =
  /** It is the pending proposal now, or runs already because policy pre-approves it. */
  | {
      readonly kind: 'stands';
      readonly number: number;
      readonly proposal: ProposalId;
      readonly basisHash: string;
      readonly ruling: Ruling;
    }
  /** The kernel refused it; the plan that it amended waits again. */
  | { readonly kind: 'refused'; readonly number: number; readonly ruling: Ruling }
  /** The ticket went on otherwise before it was ruled on. */
  | { readonly kind: 'overtaken'; readonly phase: string };

const MAX_STEPS = 8;
/** Of all steps together: a history holds no payload of a hundred kilobytes, and a plan is read by a person. */
const MAX_BYTES = 16_000;
const MOST_CHARACTERS = { title: 200, effect: 500, risk: 500 };

/** What is wrong with the form of an amendment; `null`: nothing. Whether its steps may run is for the kernel to say. */
export function faultOfAmendment(amendment: unknown): { code: ErrorCode; message: string } | null {
  const fault = shapeFault(amendment);
  return fault === null ? null : { code: 'MEDIC_AMEND_SHAPE', message: fault };
}

function shapeFault(amendment: unknown): string | null {
  if (!isFields(amendment)) return 'need {proposal, basisHash, by, note, steps}';
  const { proposal, basisHash, by, note, steps, expiresAt, signature } = amendment;
  if (![proposal, basisHash, by, note].every(isText)) return 'need {proposal, basisHash, by, note, steps}';
  if (![expiresAt, signature].every(isTextIfAny)) return 'what is signed says so in expiresAt and signature';
  for (const [name, most] of Object.entries(MOST_CHARACTERS)) {
    const text = amendment[name];
    if (!isTextIfAny(text) || String(text ?? '').length > most) return `the ${name} has at most ${most} characters`;
  }
  if (!Array.isArray(steps) || steps.length === 0) return 'a plan has at least one step; to stop it, deny it';
  if (steps.length > MAX_STEPS) return `a plan has at most ${MAX_STEPS} steps, not ${steps.length}`;
  if (JSON.stringify(steps).length > MAX_BYTES) return `the steps have more than ${MAX_BYTES} bytes`;
  const wrong = steps.findIndex((step) => !isStep(step));
  return wrong < 0 ? null : `step ${wrong + 1} is neither {action, target} nor {describe, target, call}`;
}

function isStep(step: unknown): boolean {
  if (!isFields(step) || !isText(step.target)) return false;
  if (step.kind === 'action') return isText(step.action);
  return step.kind === 'call' && isText(step.describe) && isTextIfAny(step.undo) && isCall(step.call);
}

function isCall(call: unknown): boolean {
  if (!isFields(call)) return false;
  if (call.kind === 'shell') return isText(call.host) && isText(call.command);
  const { kind, api, method, path, node, body } = call;
  if (kind !== 'http' || !isText(api) || !METHODS.includes(String(method))) return false;
  return isText(path) && path.startsWith('/') && [node, body].every(isTextIfAny);
}

const METHODS: readonly string[] = ['GET', 'POST', 'PUT', 'DELETE'];

const isText = (value: unknown): value is string => typeof value === 'string' && value !== '';

const isTextIfAny = (value: unknown): boolean => value === undefined || isText(value);

const isFields = (value: unknown): value is Readonly<Record<string, unknown>> =>
  typeof value === 'object' && value !== null;
