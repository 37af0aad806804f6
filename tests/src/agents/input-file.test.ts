import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { packInputFiles, unpackInputFiles } from '../../../src/agents/input-file.js';
import { readInputFiles } from '../../../src/agents/read-input-files.js';
import { truncateReport } from '../../../src/domain/agents/agent-report.js';
import { runAgent } from '../../support/agent-input.js';

const folder = mkdtempSync(join(tmpdir(), 'medic-material-'));
afterAll(() => rmSync(folder, { recursive: true }));

/**
 * Number of tests in each of the ten generated builds. The total is ten times the number of tests in a large project.
 */
const TESTS_PER_BUILD = 5_000;
beforeAll(() => {
  for (let build = 0; build < 10; build += 1) {
    const cases = Array.from({ length: TESTS_PER_BUILD }, (_, at) => {
      const fails =
        build > 7 && at % 10 === 0
          ? `<failure message="it broke in a way of its own: ${'x'.repeat((at / 10) % 150)}"/>`
          : '';
      return `<testcase classname="suite${at % 50}" name="test ${at}">${fails}</testcase>`;
    });
    writeFileSync(join(folder, `${build}.xml`), `<testsuite>${cases.join('\n')}</testsuite>`);
  }
});

describe("an agent's input", () => {
  it('is summarized to fit in a ticket, however large it is', async () => {
    const material = await readInputFiles([folder]);
    const report = truncateReport(runAgent('ci-health', material));
    expect(report.summary).toBe(`broken: ${TESTS_PER_BUILD / 10} tests fail consistently in the latest runs`);
    expect(JSON.stringify(report).length).toBeLessThan(60_000);
    expect(report.findings.at(-1)?.about).toMatch(/^\d+ more findings$/);
  });

  it('is stored line by line and read back unchanged', () => {
    const inputFiles = [
      { name: 'a', text: 'one\n"two"\n' },
      { name: 'b', text: '', unread: 'too large' },
    ];
    expect(packInputFiles(inputFiles).split('\n').length).toBeGreaterThan(4);
    expect(unpackInputFiles(packInputFiles(inputFiles))).toEqual(inputFiles);
  });

  it('is named by the folders that tell its files apart', async () => {
    const paths = ['api', 'web'].map((project) => join(folder, 'projects', project, 'audit.json'));
    for (const path of paths) {
      mkdirSync(dirname(path), { recursive: true });
      writeFileSync(path, '{}');
    }
    expect((await readInputFiles(paths)).map(({ name }) => name)).toEqual(['api/audit.json', 'web/audit.json']);
  });

  it("marks binary files as unread, and excludes the project's packages", async () => {
    const project = join(folder, 'project');
    mkdirSync(join(project, 'node_modules', 'x'), { recursive: true });
    writeFileSync(join(project, 'node_modules', 'x', 'junit.xml'), '<testcase/>');
    writeFileSync(join(project, 'report.xml.gz'), Buffer.from([0x1f, 0x8b, 8, 0, 0, 0, 0]));
    expect(await readInputFiles([project])).toEqual([
      { name: 'report.xml.gz', text: '', unread: expect.stringMatching(/^not a text file; decompress it/) },
    ]);
  });
});
