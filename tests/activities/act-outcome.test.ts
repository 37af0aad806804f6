import { describe, expect, it } from '@jest/globals';
import { MAX_OUTPUT_CHARS, toShellOutcome } from '../../activities/act-outcome.js';
import { createDryRunHost } from '../../src/host/dry-run.js';
import { EMPTY_OUTCOME } from '../../src/host/host.js';

const SECRET = 'Zq7hunter4Kx';

function show(head: string, tail: string, missingBytes: number, known: readonly string[] = []): string {
  const outcome = {
    ...EMPTY_OUTCOME,
    exitCode: 0,
    head,
    tail,
    bytes: (head + tail).length + missingBytes,
    background: [],
  };
  const host = createDryRunHost({ name: 'db', record: () => {} });
  return JSON.stringify(toShellOutcome({ kind: 'ran', outcome }, { journal: 'j', host, known }));
}

describe("the end of a step's output", () => {
  it('hides a secret whose name falls just before the part that is shown', () => {
    const shown = show(`password = ${SECRET}\n${'x'.repeat(MAX_OUTPUT_CHARS - SECRET.length - 2)}`, '', 0);
    expect(shown).toContain('xxx');
    expect(shown).not.toContain(SECRET);
  });

  it("hides a node's secret that has no name", () => {
    expect(show(`rejected ${SECRET}\n`, '', 0, [SECRET])).toContain('rejected [redacted]');
  });

  it('omits a line whose start the host did not keep', () => {
    const shown = show('begin\n', `${SECRET}\nend\n`, 100);
    expect(shown).toContain('end');
    expect(shown).not.toContain(SECRET);
  });
});
