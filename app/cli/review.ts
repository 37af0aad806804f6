import { describeWatched, type UncheckedItem } from '../../src/checks/watched.js';
import type { Section } from '../../src/domain/render/card.js';
import { formatCountWithNoun } from '../../src/domain/render/format-values.js';
import { groupBy } from '../../src/util/group-by.js';
import { type ReasonerSetup, withInquiry } from '../ask/inquiry.js';
import type { ReviewFinding } from '../review/findings.js';
import { type Review, reviewSubject } from '../review/review.js';
import { getAuthorName } from './author.js';
import type { CliOptions } from './cli-options.js';
import { resolveConfigFile } from './config-file.js';
import { EXIT } from './exit-codes.js';
import { getSessionBudget } from './instance-budget.js';
import { printSection } from './paragraph.js';
import { selectReasoner } from './reasoner.js';
import { resolveSubject } from './resolve-subject.js';
import { printJson, type Screen } from './screen.js';
import { withSession } from './session.js';

export async function review(subject: string | undefined, options: CliOptions, screen: Screen): Promise<number> {
  const { home, json } = options;
  const { reasoner, claude } = await selectReasoner(options);
  const configFile = resolveConfigFile(options.config);
  const run = (thinking?: ReasonerSetup) =>
    withInquiry({ home, configFile, warn: screen.err, thinking }, (inquiry) => {
      const names =
        subject === undefined && inquiry.subjectContexts.size > 0
          ? [...inquiry.subjectContexts.keys()]
          : [resolveSubject(inquiry, subject)];
      const request = { by: getAuthorName(undefined), asksModel: thinking !== undefined };
      return Promise.all(names.map((name) => reviewSubject(inquiry, { ...request, subject: name })));
    });
  const reviews =
    reasoner.kind === 'claude'
      ? await withSession({ home }, (session) =>
          run({ reasoner, claude, budget: getSessionBudget(session, { home, claude }) }),
        )
      : await run();
  if (reasoner.kind === 'claude' && reviews.some(({ assessment }) => assessment === null))
    screen.err('warning: Claude gave no assessment, so only the checks are listed. `medic doctor` tests the model.');
  if (json) printJson(screen, 'review', { subjects: reviews });
  else
    for (const [index, one] of reviews.entries()) {
      if (index > 0) screen.out('');
      for (const [name, lines] of buildSections(one)) printSection(screen, name, lines);
    }
  if (reviews.some(({ findings }) => findings.some(({ severity }) => severity !== 'info'))) return EXIT.findings;
  return reviews.some(({ passed }) => passed === 0) ? EXIT.connection : EXIT.ok;
}

function buildSections(result: Review): readonly Section[] {
  const { subject, state, findings, notChecked, missingSources, watched, passed, assessment } = result;
  const select = (kind: ReviewFinding['kind']) => formatFindings(findings.filter((one) => one.kind === kind));
  const found = formatCountWithNoun(new Set(findings.map(({ check }) => check)).size, 'check');
  return [
    ['service', [`${subject}: ${state}`]],
    ['failing', select('failing')],
    ['deadline', select('deadline')],
    ['latent', select('latent')],
    ['watched', describeWatched(watched)],
    ['unchecked', [...formatUnchecked(notChecked), ...watched.gaps.map(({ name, reason }) => `${name}: ${reason}`)]],
    ['no data', missingSources.map(({ name, reason }) => `${name}: ${reason}`)],
    ['model', assessment?.split('\n') ?? []],
    ['summary', [`${found} with findings, ${passed} passed, ${notChecked.length} not fully checked`]],
  ];
}

const MAX_TARGETS_PER_CHECK = 5;

const formatFindings = (findings: readonly ReviewFinding[]): readonly string[] =>
  [...groupBy(findings, ({ check }) => check).values()].flatMap((group) => {
    const more = group.length - MAX_TARGETS_PER_CHECK;
    const advice = group[0]?.advice;
    return [
      ...group
        .slice(0, MAX_TARGETS_PER_CHECK)
        .map(({ severity, check, message }) => `[${severity}] ${check}: ${message}`),
      ...(more > 0 ? [`  and ${more} more; --json lists all of them`] : []),
      ...(advice ? [`  advice: ${advice}`] : []),
    ];
  });

/** Lists the checks without a result, with one line for each reason. */
const formatUnchecked = (items: readonly UncheckedItem[]): readonly string[] =>
  [...groupBy(items, ({ reason }) => reason)].map(
    ([reason, group]) => `${group.map(({ check }) => check).join(', ')}: ${reason}`,
  );
