import * as z from 'zod';
import { isBaseUrl } from './address.js';
import { SecretSource } from './secret-source.js';

const PROXY_ERROR = 'must be a URL like `http://proxy.example.com:3128`, or a reference like `{ env: HTTPS_PROXY }`';

/** An HTTP proxy's URL. A URL that contains a password must be given as a reference to a secret. */
export const ProxySetting = z.union([z.string().refine(isBaseUrl, { error: PROXY_ERROR }), SecretSource], {
  error: PROXY_ERROR,
});
