import { describe, expect, it } from '@jest/globals';
import { ticketsOf } from '../../../bench/recordings/desk.js';
import { EXPECTED } from '../../../bench/recordings/expected.js';
import { readFromOutside, SCENARIOS } from '../../../bench/recordings/pictures.js';

describe('a cluster observed only through PD', () => {
  it.each(SCENARIOS)('gets exactly the tickets that an on-call engineer needs: %s', (scenario) => {
    const { moments } = readFromOutside(scenario);
    const expected = EXPECTED[scenario].map((one) => expect.stringMatching(`^(${one})$`));
    for (const phase of [0, 1, 2, 3, 4])
      expect(ticketsOf(moments, phase).map(({ target }) => target)).toEqual(expected);
  });
});
