import { isFileAgent } from '../../src/config/agent.js';
import type { Evidence } from '../../src/domain/diagnosis/evidence.js';
import type { EvidenceStore } from '../../src/evidence/store.js';
import { listSuspects } from '../../src/reasoner/claude/topics.js';
import { createReportReasoner, REPORT_RULES_VERSION } from '../../src/reasoner/report.js';
import { createRulesReasoner } from '../../src/reasoner/rules.js';
import type { ServiceDefinition } from '../../src/subject/definition.js';
import type { Service } from '../../subjects/shared/processes/manager.js';
import { withBuiltInPlaybooks } from '../config/playbooks.js';
import { describeAgentSubject } from '../worker/agent-reasoners.js';
import type { LiveClaudeDeps } from '../worker/claude.js';
import { loadRecordedType } from './recorded-type.js';
import { getActivityResult } from './whatif/recorded-activities.js';
import { openRecordedContext } from './whatif/recorded-context.js';
import { getServiceType, listReasonerCalls, type Recording } from './whatif/recording.js';

/** Has two forms: one for the built-in diagnosis rules and one for the model's prompt. */
interface RecordedSubject {
  readonly forRules: ServiceDefinition<unknown>;
  readonly forPrompt: Pick<LiveClaudeDeps, 'subject' | 'hosts'>;
}

/** The recorded ticket is about either a service or an agent's input files. */
export async function rebuildReasonerParts(recording: Recording, evidence: Pick<EvidenceStore, 'get' | 'has'>) {
  const { agent } = recording.input.admission;
  if (isFileAgent(agent))
    return {
      rules: createReportReasoner(),
      rulesVersion: REPORT_RULES_VERSION,
      forPrompt: describeAgentSubject(agent),
    };
  const { forRules, forPrompt } = await rebuildSubject(recording, evidence);
  return {
    rules: createRulesReasoner(forRules),
    rulesVersion: forRules.rulesVersion,
    forPrompt: { ...forPrompt, listSuspects: listSuspects.bind(null, forRules) },
  };
}

/** The service type comes from the current code. The hosts, tools and playbooks come from the recording. */
async function rebuildSubject(
  recording: Recording,
  evidence: Pick<EvidenceStore, 'get' | 'has'>,
): Promise<RecordedSubject> {
  const { admission, times } = recording.input;
  const service = getServiceType(recording.input);
  const type = await loadRecordedType(service);
  const builtIn = await type.describe();
  const stateSha = listReasonerCalls(recording)[0]?.input.pictureSha;
  const stateBody = stateSha && (await evidence.has(stateSha)) ? await evidence.get(stateSha) : null;
  const subject =
    stateBody === null
      ? await withBuiltInPlaybooks(builtIn, type.name)
      : (await openRecordedContext({ stateJson: stateBody, times, service })).subject;
  const inputs = admission.promptInputs;
  if (!inputs) return { forRules: subject, forPrompt: { subject, hosts: inferHosts(recording, stateBody) } };
  const { hosts, hostQueries, tools, extraContext, stepAccess } = inputs;
  // Releases up to 0.4 recorded few titles.
  const playbooks = inputs.playbooks.map((one) => ({
    ...one,
    title: one.title ?? subject.playbooks?.find(({ name }) => name === one.name)?.title,
  }));
  const promptContext = builtIn.promptContext + extraContext;
  return {
    forRules: subject,
    forPrompt: {
      hosts,
      subject: { ...subject, tools, playbooks, promptContext, stepAccess, exampleHostCommands: () => hostQueries },
    },
  };
}

/** Older tickets recorded no hosts. Uses those in the cluster state, or else those that queries ran on. */
function inferHosts({ facts }: Recording, state: string | null): readonly string[] {
  const { units = [] }: { units?: readonly Service[] } = JSON.parse(state ?? '{}');
  if (units.length > 0) return [...new Set(units.map(({ host }) => host))];
  const answers = facts.flatMap((fact) => (fact.name === 'look' ? (getActivityResult<Evidence>(fact) ?? []) : []));
  return [...new Set(answers.flatMap(({ call, exit }) => (call?.kind === 'shell' && exit !== null ? call.host : [])))];
}
