import { statSync } from 'node:fs';
import { resolve } from 'node:path';
import { MedicError } from '../../../src/domain/errors.js';
import { openChangeLog } from '../../../src/evidence/change-log.js';
import { openHomeStore } from '../../../src/evidence/home.js';
import { listEnvSecrets } from '../../../src/evidence/own-secrets.js';
import { loadMedicConfig } from '../../config/medic.js';
import { readRunningSettings } from '../../instance/running-settings.js';
import { buildAlertEstate } from '../../intake/alert-estate.js';
import { logReport, type ReportReceipt } from '../../intake/changes/log-report.js';
import type { ChangeReport } from '../../intake/changes/parse-report.js';
import type { CliOptions } from '../cli-options.js';
import { resolveConfigFile } from '../config-file.js';

const USE_INTAKE = 'set MEDIC_INTAKE_URL and MEDIC_INTAKE_TOKEN';

/** Writes to the home's log, which needs neither an intake nor a running Medic. */
export async function logLocally(report: ChangeReport, options: CliOptions): Promise<ReportReceipt> {
  const home = resolve(options.home);
  const running = await readRunningSettings(home);
  const configFile = running ? running.configFile : resolveConfigFile(options.config);
  const folder = statSync(home, { throwIfNoEntry: false });
  // A pipeline that lacks the intake's address must fail, rather than write to a log that no one reads.
  if (!running && !(folder && configFile))
    throw new MedicError(
      'MEDIC_INSTANCE_NOT_RUNNING',
      `Medic is not running in ${home}, and ${folder ? 'there is no medic.yaml' : 'that folder does not exist'}`,
      `On Medic's machine, pass its --home and --config. From another machine, ${USE_INTAKE}.`,
    );
  if (process.getuid?.() === 0 && folder?.uid !== 0)
    throw new MedicError(
      'MEDIC_HOME_UNWRITABLE',
      `Medic could not read the files that root would create in ${home}`,
      `Run the command as that folder's owner, or ${USE_INTAKE}.`,
    );
  const known = listEnvSecrets(process.env);
  return logReport(report, {
    changeLog: openChangeLog(openHomeStore(running?.stateDir ?? home), { known }),
    estate: buildAlertEstate(running ?? (await loadMedicConfig(configFile))),
    getRetentionMs: async () => (await loadMedicConfig(configFile)).retention?.changes,
    known,
    now: Date.now,
  });
}
