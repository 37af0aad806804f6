import { existsSync } from 'node:fs';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type Finding, fix, ok } from '../../../src/domain/finding.js';
import type { Host } from '../../../src/host/host.js';
import { createOwnHost } from '../../../src/host/own-host.js';
import { shortenRevision } from '../../../src/source/deployed.js';
import { createGitHost } from '../../../src/source/git-host.js';
import { fetchHeadCommit, fetchMissingPaths, fetchRunningRevisions } from '../../../src/source/revisions.js';
import type { SourceSettings } from '../../../src/subject/settings.js';
import { openHosts } from '../../config/hosts.js';
import type { FleetSubject } from '../../config/subject.js';
import type { CheckScope } from './secrets.js';
import { missingHere } from './secrets.js';

/** Offline mode checks the repository but skips the query for the running revision. */
export async function sourceFindings(subject: FleetSubject, reach: CheckScope): Promise<readonly Finding[]> {
  const { name, source, hosts } = subject;
  if (!source) return [];
  const check = `${name} source`;
  if (reach === 'files' && !existsSync(source.repository)) return [missingHere(check, source.repository)];
  const { env } = process;
  const dir = await mkdtemp(join(tmpdir(), 'medic-source-'));
  const git = createGitHost({
    repository: source.repository,
    fetch: source.fetch && reach !== 'files',
    env,
    dir: join(dir, 'view'),
    path: env.PATH || '/usr/bin:/bin',
  });
  const host = source.on === undefined ? createOwnHost({ env }) : openHosts(hosts, env).get(source.on);
  try {
    const fetched = await git.refresh();
    if (!fetched.ok) return [fix(check, `${source.repository} could not be fetched: ${fetched.why}`)];
    if (reach === 'files' || !host) {
      const head = `${source.repository} at ${shortenRevision(await fetchHeadCommit(git))}`;
      const seen = `${head}; the running revision is unknown, because Medic has no access to ${source.on}`;
      return [reach === 'files' ? ok(check, head) : { check, state: 'absent', seen }];
    }
    return [await runningFinding(check, source, { host, git })];
  } catch (error) {
    return [fix(check, (error as Error).message)];
  } finally {
    await rm(dir, { recursive: true, force: true });
  }
}

async function runningFinding(
  check: string,
  source: SourceSettings,
  sourceHosts: { readonly host: Host; readonly git: Host },
): Promise<Finding> {
  const running = await fetchRunningRevisions(source, sourceHosts);
  const missing = await fetchMissingPaths(source, running[0] as string, sourceHosts.git);
  const revisionsText = `running ${running.map(shortenRevision).join(' and ')}`;
  if (missing.length > 0) return fix(check, `${revisionsText}, which does not contain ${missing.join(', ')}`);
  return ok(
    check,
    source.deploy === undefined ? `${revisionsText}; Medic cannot roll back unless \`deploy\` is set` : revisionsText,
  );
}
