import { once } from 'node:events';
import { describe, expect, it } from '@jest/globals';
import { MockActivityEnvironment } from '@temporalio/testing';
import { withHeartbeats } from '../../activities/heartbeats.js';

/** Creates an activity environment that records heartbeats. */
function createRecordingEnvironment() {
  const environment = new MockActivityEnvironment();
  const beats: unknown[] = [];
  environment.on('heartbeat', (details) => beats.push(details));
  return { environment, beats };
}

describe('a heartbeating activity', () => {
  it('sends heartbeats while it runs, and returns its result', async () => {
    const { environment, beats } = createRecordingEnvironment();
    const { look } = withHeartbeats({
      look: async (what: string) => {
        await once(environment, 'heartbeat');
        await once(environment, 'heartbeat');
        return `seen: ${what}`;
      },
    });
    expect(await environment.run(look, 'a store')).toBe('seen: a store');
    expect(beats).toHaveLength(2);
  });

  it('sends no heartbeat if it returns or fails immediately', async () => {
    const { environment, beats } = createRecordingEnvironment();
    const { look, fails } = withHeartbeats({
      look: async () => 'seen',
      fails: async () => {
        throw new Error('nothing there');
      },
    });
    expect(await environment.run(look)).toBe('seen');
    await expect(environment.run(fails)).rejects.toThrow('nothing there');
    expect(beats).toEqual([]);
  });
});
