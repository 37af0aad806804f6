import { describe, expect, it } from '@jest/globals';
import { runAgent } from '../../support/agent-input.js';
import { bill, deployFile, junit, november, rangeQuery } from './inputs.js';

describe('a log without a final summary', () => {
  const GO = {
    green: 'ok  \tshop/cart\t0.1s\nok  \tshop/price\t0.2s\n',
    red: 'ok  \tshop/cart\t0.1s\n--- FAIL: TestRounds (0.00s)\nFAIL\nFAIL\tshop/price\t0.2s\nFAIL\n',
    cut: 'ok  \tshop/cart\t0.1s\n',
  };
  const examine = (...logs) => runAgent('ci-health', Object.fromEntries(logs.map((log, at) => [`10${at}.log`, log])));

  it.each([
    ['a failure', [GO.red, GO.red, GO.cut, GO.cut]],
    ['the previous log', [GO.green, GO.cut]],
  ])('may be truncated if it ends before the packages of %s', (_, logs) => {
    expect(examine(...logs)).toMatchObject({
      verdict: 'cannot tell',
      gaps: [expect.stringMatching(/ends after shop\/cart, but .* continues with shop\/price/)],
    });
  });

  it('may be truncated between two Cargo test programs', () => {
    const run = (file) =>
      `     Running ${file} (target/debug/deps/shop-1a2b)\n\nrunning 1 test\ntest adds ... ok\n\ntest result: ok. 1 passed; 0 failed; 0 ignored; 0 measured\n`;
    const [unit, api] = [run('unittests src/lib.rs'), run('tests/api.rs')];
    expect([examine(unit + api, unit).verdict, examine(unit, unit + api).verdict]).toEqual(['cannot tell', 'healthy']);
  });

  it('clears a failure if it has the same packages, and says how the logs were ordered', () => {
    expect(examine(GO.red, GO.red, GO.green)).toMatchObject({
      verdict: 'healthy',
      notes: [expect.stringContaining('successive builds that end with 102.log')],
    });
  });
});

describe('a log that does not name a failed test', () => {
  const RED = 'collected 50 items\nFAILED t/cart.py::adds - boom\n== 1 failed, 49 passed in 1.0s ==\n';
  const examine = (count) =>
    runAgent('ci-health', {
      '1.log': RED,
      '2.log': RED,
      '3.log': `collected ${count} items\n== ${count} passed in 0.1s ==\n`,
    }).verdict;

  it('clears the failure only if it ran a similar number of tests', () => {
    expect([examine(2), examine(48)]).toEqual(['broken', 'healthy']);
  });
});

describe('test results that are missing from the latest build', () => {
  const PASS = junit(['Cart.adds']);
  const examine = (...names) => runAgent('ci-health', Object.fromEntries(names.map((name) => [name, PASS])));

  it('are reported as missing data if they belong to a shard', () => {
    const earlier = ['1/shard-1.xml', '1/shard-2.xml', '2/shard-1.xml'];
    expect(examine(...earlier).gaps).toEqual(['the job shard-2 has no test report in the same build as 2/shard-1.xml']);
    expect(examine(...earlier, '2/shard-2.xml').verdict).toBe('healthy');
    expect(examine(...earlier, '3/shard-1.xml').verdict).toBe('healthy');
  });

  it('are ignored if they belong to a deleted test class', () => {
    expect(examine('101/TEST-Cart.xml', '101/TEST-Price.xml', '102/TEST-Cart.xml').verdict).toBe('healthy');
  });

  it('are noted if they are most of a report', () => {
    const all = junit(Array.from({ length: 50 }, (_, at) => `Cart.case${at}`));
    expect(runAgent('ci-health', { '101.xml': all, '102.xml': junit(['Cart.case0']) }).notes).toEqual([
      '102.xml has only 1 of the 50 tests in 101.xml',
    ]);
  });
});

it('does not recommend keeping a deploy if the service was down both before and after it', () => {
  const files = { 'deploy.yaml': deployFile(), 'up.json': rangeQuery({ __name__: 'up' }, () => 0) };
  expect(runAgent('deploy-verification', files).verdict).toBe('cannot tell');
});

describe('reports that may be either jobs or builds', () => {
  const at = (second) => `timestamp="2026-12-24T10:00:0${second}"`;

  it.each([
    { 'junit-18.xml': junit(['Cart.adds!']), 'junit-20.xml': junit(['Cart.adds']) },
    { '20/junit.xml': junit(['Cart.adds!'], at(0)), '21/junit.xml': junit(['Cart.adds'], at(2)) },
  ])("do not clear each other's failures (%#)", (files) => {
    expect(runAgent('ci-health', files)).toMatchObject({
      needs: 'person',
      findings: [{ about: expect.stringContaining('Cart.adds') }],
    });
  });
});

describe('a bill with a row for each day and service', () => {
  const SERVICES = ['Storage', 'Network', 'Compute'];
  const byDay = bill('Date,Service,Cost', (date) => SERVICES.map((service) => `${date},${service},100.00`));
  const days = Array.from({ length: 20 }, (_, at) => november(at + 1));
  const byService = `Date,Service,Cost\n${SERVICES.flatMap((service) => days.map((date) => `${date},${service},100.00\n`)).join('')}`;
  const examine = (text, missingRows) =>
    runAgent('cost-monitoring', {
      'bill.csv': `${text
        .split('\n')
        .slice(0, -1 - missingRows)
        .join('\n')}\n`,
    });

  it.each([
    ['day', byDay, 1, '`2026-11-20` end before `Compute`'],
    ['service', byService, 8, '`Compute` end before `2026-11-13`'],
  ])('may be truncated if its last %s lacks the rows that the others end with', (_, text, missingRows, reason) => {
    expect(examine(text, 0).verdict).toBe('as usual');
    expect(examine(text, missingRows)).toMatchObject({
      verdict: 'cannot tell',
      gaps: [expect.stringContaining(reason)],
    });
  });
});

describe('a bill with a column for each service', () => {
  const examine = (head, cell, settings) =>
    runAgent('cost-monitoring', {
      'bill.csv': bill(`Date,Compute,Storage,${head}`, (date, day) => `${date},100.50,20.25,${cell(day)}`),
      ...(settings && { 'budget.yaml': settings }),
    });
  const count = (day) => 4_000 + (day % 3);
  const rising = (day) => (day > 15 ? '90.40' : '9.40');

  it.each([
    ['Stückzahl', count],
    ['API requests', rising],
  ])('asks about %s, whose values contradict its header', (head, cell) => {
    expect(examine(head, cell)).toMatchObject({
      verdict: 'cannot tell',
      gaps: [expect.stringContaining(`whether \`${head}\` is a cost`)],
    });
  });

  it('reads the columns that budget.yaml lists', () => {
    expect(examine('Stückzahl', count, 'columns: { cost: [Compute, Storage] }').summary).toMatch(
      /^as usual: .*2026-11/,
    );
    expect(examine('API requests', rising, 'columns: { cost: [Compute, Storage, API requests] }').verdict).toBe(
      'risen',
    );
  });

  it('treats a column of integers as costs if they are similar in size to the other costs', () => {
    expect(examine('Network', (day) => 50 + (day % 3)).verdict).toBe('as usual');
  });

  it('names a column that it leaves out', () => {
    expect(examine('API requests', count)).toMatchObject({
      verdict: 'as usual',
      notes: expect.arrayContaining(['bill.csv: `API requests` is not counted as a cost']),
    });
  });
});
