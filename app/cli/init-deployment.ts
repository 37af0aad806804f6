import {
  type ConfigDraft,
  type DraftedSubject,
  formatSettings,
  toReadableName,
} from '../../src/config/render-config.js';
import type { MedicConfig } from '../config/medic.js';

/**
 * Drafts a service with the plain services and the tools that are deployed with it.
 *
 * @param existing - The file that they are added to. Its other services may be watched by other tools.
 */
export function draftDeployment(main: DraftedSubject, existing: MedicConfig | null): ConfigDraft {
  const { companions = [], tools, notes = [] } = main.sketch;
  const qualify = (name: string) => (main.name === main.type ? name : toReadableName(name, main.name));
  const others = companions.map(({ name, behind, ...sketch }) =>
    addSettings(
      { name: qualify(name), type: 'service', sketch },
      { dependsOn: [behind ? qualify(behind) : main.name] },
    ),
  );
  const subjects = [main, ...others];
  if (!tools) return { subjects, notes };
  const found = Object.entries(tools).map(([name, { url }]) => `tools.${name}: ${url}`);
  if (!existing) return { subjects, settings: { tools, alerts: { poll: true } }, notes: [...found, ...notes] };
  const advice = existing.pollsAlerts ? [] : ['To open tickets for their alerts, set `alerts: { poll: true }`.'];
  return { subjects: subjects.map((one) => addSettings(one, { tools })), notes: [...found, ...advice, ...notes] };
}

const addSettings = ({ sketch, ...subject }: DraftedSubject, settings: object): DraftedSubject => ({
  ...subject,
  sketch: { ...sketch, lines: [...formatSettings(settings), ...sketch.lines] },
});
