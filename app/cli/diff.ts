import {
  buildDiffCall,
  type Comparison,
  DIFF_API,
  getInterruption,
  parseComparisonBody,
} from '../../src/domain/drift/comparison.js';
import { MedicError } from '../../src/domain/errors.js';
import type { Section } from '../../src/domain/render/card.js';
import { toOneLine } from '../../src/domain/text/plain-text.js';
import { describeBasis, describeGaps, describeProcess, renderComparison } from '../../src/drift/compare/render.js';
import { listHostLines } from '../../src/drift/compare/render-hosts.js';
import type { RenderLimits } from '../../src/drift/compare/render-limits.js';
import { type Inquiry, withInquiry } from '../ask/inquiry.js';
import type { CliOptions } from './cli-options.js';
import { resolveConfigFile } from './config-file.js';
import { EXIT } from './exit-codes.js';
import { printSection } from './paragraph.js';
import { resolveSubject } from './resolve-subject.js';
import { printJson, type Screen } from './screen.js';

const LIMITS: RenderLimits = { errors: 12, differences: 60, processes: 81, linesPerFile: 20, lineLength: 700 };

export async function diff(node: string, options: CliOptions, screen: Screen): Promise<number> {
  const inquiryOptions = { home: options.home, configFile: resolveConfigFile(options.config), warn: screen.err };
  const comparison = await withInquiry(inquiryOptions, async (inquiry) => {
    const named = options.subject ?? (inquiry.subjectContexts.size === 0 ? `host.${node}` : '');
    const subject = inquiry.subjectContexts.has(named) ? named : resolveSubject(inquiry, options.subject);
    const compare = () => compareNode(inquiry, subject, node);
    const first = await compare();
    return first.needsMoreTime ? compare() : first;
  });
  if (options.json) printJson(screen, 'comparison', comparison);
  else for (const [name, lines] of buildSections(comparison)) printSection(screen, name, lines);
  if (comparison.differences.length > 0 || comparison.related) return EXIT.findings;
  const interruption = getInterruption(comparison);
  if (interruption !== null) throw buildError(node, interruption);
  return EXIT.ok;
}

const buildError = (node: string, why: string) =>
  new MedicError('MEDIC_DIFF_UNAVAILABLE', `cannot compare ${node}: ${why}`);

async function compareNode(inquiry: Inquiry, subject: string, node: string): Promise<Comparison> {
  const context = inquiry.subjectContexts.get(subject);
  if (!context?.subject.tools?.includes(DIFF_API))
    throw buildError(node, `Medic cannot inspect the hosts of ${subject}`);
  const { body, failure } = await context.observer.http(buildDiffCall(node));
  const comparison = parseComparisonBody(body);
  if (!comparison) throw buildError(node, failure ?? 'there was no response');
  return comparison;
}

function buildSections(comparison: Comparison): readonly Section[] {
  const { node, host, label = `${node} on ${host}` } = comparison;
  const { errors, paths, differences, related, nextDoor, processes, notChecked } = renderComparison(comparison, LIMITS);
  const gaps = describeGaps(comparison);
  const hasBasis = comparison.snapshotAt !== null || comparison.peers.length > 0;
  const isCutShort = getInterruption(comparison) !== null;
  const caveat =
    gaps !== null && hasBasis && (isCutShort || differences.length === 0) ? [toOneLine(gaps, LIMITS.lineLength)] : [];
  const none = hasBasis && !isCutShort ? ['no differences in the items checked'] : [];
  return [
    ['node', [host === null ? node : `${label}, ${describeProcess(comparison)}`, describeBasis(comparison)]],
    ['errors', [...errors, ...paths]],
    ['differs', [...caveat, ...(differences.length === 0 ? none : differences)]],
    ['elsewhere', related],
    ['hosts', listHostLines(comparison.hostChanges ?? [], LIMITS)],
    ['next door', nextDoor],
    ['processes', processes],
    ['unchecked', notChecked],
  ];
}
