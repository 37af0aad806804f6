import { describe, expect, it } from '@jest/globals';
import { simulateTickets } from '../../../bench/recordings/dispatcher.js';
import { EXPECTED_TICKET_TARGETS } from '../../../bench/recordings/expected.js';
import { readRecordingPdOnly, SCENARIOS } from '../../../bench/recordings/states.js';

describe('a cluster observed only through PD', () => {
  it.each(SCENARIOS)('gets exactly the tickets that an on-call engineer needs: %s', (scenario) => {
    const { moments } = readRecordingPdOnly(scenario);
    const expected = EXPECTED_TICKET_TARGETS[scenario].map((one) => expect.stringMatching(`^(${one})$`));
    for (const phase of [0, 1, 2, 3, 4])
      expect(simulateTickets(moments, phase).map(({ target }) => target)).toEqual(expected);
  });
});
