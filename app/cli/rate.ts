import { resolve } from 'node:path';
import { instant } from '../../src/domain/ids.js';
import { formatVerdict, type Verdict } from '../../src/domain/ticket/rating.js';
import { openHomeStore } from '../../src/evidence/home.js';
import { listEnvSecrets } from '../../src/evidence/own-secrets.js';
import { openRatings, rateTicket } from '../../src/evidence/ratings.js';
import { getAuthorName } from './author.js';
import type { CliOptions } from './cli-options.js';
import { EXIT } from './exit-codes.js';
import { printJson, type Screen } from './screen.js';
import { withSession } from './session.js';

export const rate = (
  text: string,
  verdict: Verdict,
  { home, by, json, correction }: CliOptions & { readonly correction?: string },
  screen: Screen,
): Promise<number> =>
  withSession({ home, screen }, async ({ repository }) => {
    const rating = await rateTicket(
      await repository.ticket(await repository.resolve(text)),
      { verdict, correction, by: getAuthorName(by), at: instant(Date.now()) },
      { ratings: openRatings(openHomeStore(resolve(home))), known: listEnvSecrets(process.env) },
    );
    if (json) printJson(screen, 'rating', rating);
    else screen.out(`${rating.ticket} ${formatVerdict(rating)}: ${rating.diagnosis.claim}`);
    return EXIT.ok;
  });
