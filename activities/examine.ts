import { measurementToInputFile } from '../src/agents/deploy-verification/measured.js';
import { type InputFile, packInputFiles, unpackInputFiles } from '../src/agents/input-file.js';
import type { AgentReport } from '../src/domain/agents/agent-report.js';
import { instant } from '../src/domain/ids.js';
import { describeEvidence } from '../src/evidence/describe.js';
import type { EvidenceStore } from '../src/evidence/store.js';
import type { ExamineActivities, MeasuredEvidence } from '../workflows/activity-contract.js';
import { getCancellationSignal } from './cancellation.js';
import { getCurrentRunId } from './run-id.js';
import { withStorageErrors } from './storage-errors.js';

export interface ExamineDeps {
  /** Analyses serialised input files, such as CI logs, with the named agent's tools. Does not block other work. */
  readonly run: (
    asked: { readonly agent: string; readonly packed: string },
    signal?: AbortSignal,
  ) => Promise<AgentReport>;
  readonly evidence: EvidenceStore;
  readonly secrets: readonly string[];
  readonly now: () => number;
}

/** Analyses stored input files, such as CI logs. The same input always produces the same report. */
export function createExamineActivities({ run, evidence, secrets, now }: ExamineDeps): ExamineActivities {
  return {
    async examine({ agent, id, material, measured = [] }) {
      const began = now();
      const given = await evidence.get(material);
      const also = await Promise.all(measured.map((one) => loadMeasurement(one, evidence)));
      const packed = also.length > 0 ? packInputFiles([...unpackInputFiles(given), ...also]) : given;
      const report = await run({ agent, packed }, getCancellationSignal());
      const seen = {
        id,
        at: instant(began),
        host: agent,
        exit: 0,
        durationMs: now() - began,
        call: { kind: 'shell', host: 'medic', command: `agent run ${agent}` } as const,
        body: JSON.stringify(report, null, 2),
        says: report.summary,
      };
      return {
        run: getCurrentRunId(),
        report,
        evidence: await withStorageErrors(describeEvidence(seen, { store: evidence, known: secrets })),
      };
    },
  };
}

const loadMeasurement = async (
  { sha256, ...measured }: MeasuredEvidence,
  evidence: EvidenceStore,
): Promise<InputFile> => measurementToInputFile({ ...measured, ...(sha256 && { answer: await evidence.get(sha256) }) });
