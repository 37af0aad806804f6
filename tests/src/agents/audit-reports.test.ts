import { describe, expect, it } from '@jest/globals';
import { runAgent } from '../../support/agent-input.js';
import { npmAudit, packageLock, SCANS } from './inputs.js';

const examine = (files: Readonly<Record<string, string>>) => runAgent('dependency-triage', files);

describe('a vulnerability report', () => {
  it.each(Object.entries(SCANS))('from %s gives the fixed version that it names', (_tool, { vulnerable, clean }) => {
    expect(examine({ 'a.json': vulnerable })).toMatchObject({
      verdict: 'vulnerable',
      plan: [expect.stringContaining('2.1.0')],
      gaps: [],
    });
    if (clean) expect(examine({ 'a.json': clean }).verdict).toBe('clean');
  });

  it.each([
    ['totals that count a finding', npmAudit().replace('"total":0', '"total":3')],
    ['a skipped package', '{"dependencies":[{"name":"shop","skip_reason":"not on PyPI"}]}'],
    ['an unsupported system', `{"Metadata":{"OS":{"EOSL":true}},${SCANS.Trivy?.clean?.slice(1)}`],
    ['nothing scanned', '{"SchemaVersion":2,"ArtifactName":"."}'],
    ["another tool's empty results", '{"results":[],"errors":["timed out"]}'],
  ])('is not clean with %s', (_what, text) => {
    expect(examine({ 'a.json': text }).verdict).toBe('cannot tell');
  });
});

describe('a lock file', () => {
  const [OLD, FIXED] = [packageLock({ unzip: '2.0.0' }), packageLock({ unzip: '2.1.0' })];

  it.each(['/', '-'])("is compared only with its own project's report, in api%s", (separator) => {
    const report = examine({
      [`api${separator}audit.json`]: npmAudit('unzip'),
      [`api${separator}package-lock.json`]: FIXED,
      [`web${separator}audit.json`]: npmAudit('unzip'),
      [`web${separator}package-lock.json`]: OLD,
    });
    expect(report.plan).toEqual([expect.stringMatching(/^in web.*: npm update unzip$/)]);
  });

  it('does not clear the report of another project', () => {
    expect(examine({ 'web/audit.json': npmAudit('unzip'), 'api/package-lock.json': FIXED }).verdict).toBe('vulnerable');
    expect(
      examine({ 'audit.json': npmAudit('unzip'), 'package-lock.json': packageLock({ other: '2.0.0' }) }).verdict,
    ).toBe('vulnerable');
  });

  it('does not clear a report that may belong to another project in the same folder', () => {
    const web = { 'web-audit.json': npmAudit('unzip') };
    expect(examine({ ...web, 'api-audit.json': npmAudit(), 'package-lock.json': FIXED }).verdict).toBe('vulnerable');
    expect(examine({ ...web, 'api-package-lock.json': FIXED }).verdict).toBe('vulnerable');
  });

  it('is paired with a report whose name has more words', () => {
    expect(examine({ 'web-audit-output.json': npmAudit('unzip'), 'web-package-lock.json': FIXED }).verdict).toBe(
      'clean',
    );
  });

  it('is not covered by the report of another ecosystem', () => {
    const pip = { 'pip.json': SCANS['pip-audit']?.clean ?? '', 'requirements.txt': 'unzip==2.0.0\n' };
    expect(examine(pip).verdict).toBe('clean');
    expect(examine({ ...pip, 'package-lock.json': OLD }).verdict).toBe('cannot tell');
    expect(examine({ ...pip, 'pip.json': npmAudit() }).verdict).toBe('cannot tell');
  });

  it.each(['package-lock.json', 'yarn.lock'])('named %s needs a report', (name) => {
    const lock = name === 'yarn.lock' ? '# yarn lockfile v1\n' : OLD;
    expect(examine({ 'api/audit.json': npmAudit(), [`api/${name}`]: lock }).verdict).toBe('clean');
    expect(examine({ 'api/audit.json': npmAudit(), [`web/${name}`]: lock }).verdict).toBe('cannot tell');
  });
});
