import type { Packet, Truth } from './packet.js';
import type { Chain, Hook, Rule, Ruleset } from './ruleset.js';

/** A rule that may drop, delay or rewrite a packet. */
export interface Hit {
  readonly rule: Rule;
  /**
   * True if this rule is known to apply to the packet, assuming that no earlier rule drops the packet first. False if
   * Medic cannot tell, for example because it cannot evaluate one of the rule's conditions.
   */
  readonly isCertain: boolean;
}

const HOOKS: Readonly<Record<Packet['direction'], readonly Hook[]>> = {
  in: ['prerouting', 'input'],
  out: ['output', 'postrouting'],
};

/**
 * Follows a packet through a host's firewall and returns every rule that may stop it. The trace continues past a drop, so it also
 * finds the rules that would stop the packet once the first is deleted. An empty result means that the packet certainly passes.
 */
export function tracePacket(ruleset: Ruleset, packet: Packet): readonly Hit[] {
  const trace: Trace = { ruleset, packet, hits: [], isRewritten: false, steps: 0 };
  for (const hook of HOOKS[packet.direction]) {
    const chains = [...ruleset.values()].flatMap(({ rules, base }) =>
      base?.hook === hook && (!base.isNat || packet.stage === 'syn') ? [{ rules, base }] : [],
    );
    for (const { rules, base } of chains.sort((a, b) => a.base.priority - b.base.priority)) {
      const exit = walkChain(trace, { rules }, true);
      walkChain(trace, { rules: [base.policy] }, exit.returns);
    }
  }
  return trace.hits;
}

interface Trace {
  readonly ruleset: Ruleset;
  readonly hits: Hit[];
  packet: Packet;
  /** True once a rule may have changed the packet. From then on, it is unknown whether any later rule matches. */
  isRewritten: boolean;
  steps: number;
}

/**
 * Maximum number of rules evaluated for one packet, because nested chains can multiply the work without bound. Past
 * this limit, a jump is not followed and is reported as a rule that may stop the packet.
 */
const MAX_STEPS = 100_000;

const and = (a: Truth, b: Truth): Truth => (a === false || b === false ? false : a && b);

/**
 * Follows a packet through one chain.
 *
 * @param entered - Whether the packet enters this chain.
 * @returns Whether the packet returns to the calling chain, given that it entered.
 */
function walkChain(trace: Trace, { rules }: Pick<Chain, 'rules'>, entered: Truth): { readonly returns: Truth } {
  if (entered === false) return { returns: false };
  let reaches: Truth = true;
  let mayAccept = false;
  let mayReturn = false;
  for (const rule of rules) {
    trace.steps += 1;
    const matches = trace.isRewritten ? null : rule.matches(trace.packet);
    if (matches === false) continue;
    const { accepts, returns, leaves } = applyRule(trace, rule, and(and(entered, reaches), matches));
    mayAccept ||= accepts;
    mayReturn ||= returns;
    if (leaves === false) continue;
    reaches = leaves === true && matches === true && !rule.isRandom ? false : null;
    if (reaches === false) break;
  }
  if (!mayAccept) return { returns: true };
  return { returns: mayReturn || reaches !== false ? null : false };
}

/** The possible outcomes for a packet that matches a rule, including whether it leaves the rule's chain. */
interface Effect {
  readonly accepts: boolean;
  readonly returns: boolean;
  readonly leaves: Truth;
}

const STAYS: Effect = { accepts: false, returns: false, leaves: false };

function applyRule(trace: Trace, rule: Rule, applies: Truth): Effect {
  const { verdict } = rule;
  switch (verdict.kind) {
    case 'continue':
      return STAYS;
    case 'accept':
      return { accepts: true, returns: false, leaves: true };
    case 'return':
      return { accepts: false, returns: true, leaves: true };
    case 'mark':
      trace.packet = { ...trace.packet, mayBeMarked: true };
      return STAYS;
    case 'drop':
    case 'reject':
      trace.hits.push({ rule, isCertain: applies === true });
      return STAYS;
    case 'queue':
      trace.hits.push({ rule, isCertain: applies === true });
      return { accepts: true, returns: false, leaves: null };
    case 'opaque':
      return loseTrack(trace, rule);
    case 'jump':
    case 'goto': {
      const chain = trace.ruleset.get(verdict.chain);
      if (!chain || trace.steps > MAX_STEPS) return loseTrack(trace, rule);
      const { returns } = walkChain(trace, chain, rule.isRandom ? null : applies);
      const isGoto = verdict.kind === 'goto';
      const leaves = returns === null ? null : !returns;
      return { accepts: returns !== true, returns: isGoto && returns !== false, leaves: isGoto ? true : leaves };
    }
  }
}

function loseTrack(trace: Trace, rule: Rule): Effect {
  trace.hits.push({ rule, isCertain: false });
  trace.isRewritten = true;
  return { accepts: true, returns: true, leaves: null };
}
