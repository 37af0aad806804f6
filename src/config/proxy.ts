import * as z from 'zod';
import { baseUrlSchema } from './address.js';
import { SecretSource } from './secret-source.js';

const PROXY_ERROR = 'must be a URL like `http://proxy.example.com:3128`, or a reference like `{ env: HTTPS_PROXY }`';

/** An HTTP proxy's URL. A URL that contains a password must be given as a reference to a secret. */
export const ProxySetting = z.union(
  [baseUrlSchema(PROXY_ERROR, 'put the whole URL in a variable, and write `{ env: HTTPS_PROXY }`'), SecretSource],
  {
    error: PROXY_ERROR,
  },
);
