import { describe, expect, it } from '@jest/globals';
import { added, CONFIG, differs, edited, fatal, minutesAgo } from './comparisons.js';
import { diagnose, RUNNING } from './diagnose.js';

describe('the summary of a cause that was found by comparison', () => {
  it('names the setting and the file, dates the change and quotes the error', () => {
    const errors = [fatal('[2026/03/01 11:59:00] [FATAL] [main.rs] ["invalid value for cache-capacity"]')];
    const differences = [edited(CONFIG, ['cache-capacity = "4GB"'], ['cache-capacity = "4 gig"'])];
    expect(diagnose({ errors, differences, isCrashLooping: true })).toMatchObject({
      claim: 'a change to cache-capacity in app.toml stops app-1 from starting',
      facts: [
        { text: 'app.toml changed since app-1 was last healthy', evidence: 'e2', changedAt: minutesAgo(1) },
        { text: 'every start fails with', evidence: 'e2', quote: 'invalid value for cache-capacity' },
      ],
      title: 'restore app.toml, then start app-1',
    });
  });

  it('does not speak of every start after one failure, or of restoring a file that keeps another edit', () => {
    const errors = [fatal('invalid value for cache_capacity')];
    const found = diagnose({ errors, differences: [edited(CONFIG, [], ['cache-capacity = x', 'keep-days = 14'])] });
    expect(found?.facts?.[1]?.text).toBe('the last start failed with');
    expect(found?.title).toBe('revert cache-capacity in app.toml, then start app-1');
  });

  it("does not give an earlier start's error as the last one", () => {
    const errors = [fatal('invalid value for cache_capacity'), fatal('2026-03-01 11:59:00 UTC PANIC: short read')];
    const found = diagnose({ errors, differences: [edited(CONFIG, [], ['cache-capacity = x'])] });
    expect(found?.facts?.slice(1)).toMatchObject([
      { text: 'the last start failed with', quote: expect.stringContaining('short read') },
      { text: 'before that, app-1 logged', quote: 'invalid value for cache_capacity' },
    ]);
  });

  it('does not say that a running node fails to start', () => {
    const rule = '-t filter -A INPUT -s 10.0.1.5/32 -j DROP';
    expect(diagnose({ ...RUNNING, differences: [added('iptables', rule)] })).toMatchObject({
      claim: 'a new iptables rule disrupts the traffic of app-1',
      facts: [{ quote: rule }],
      title: 'delete the iptables rule',
    });
  });

  it('names what holds a port', () => {
    const differences = [differs('listener', 'tcp/7000', ['unit app', 'unit proxy'])];
    expect(diagnose({ errors: [fatal('address already in use')], differences })?.claim).toBe(
      'the unit proxy holds port tcp/7000, which stops app-1 from starting',
    );
  });
});
