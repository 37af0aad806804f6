/** Replaces `@jest/globals`, which can be imported only inside Jest's sandbox. */
export { jestExpect as expect } from '@jest/expect';
export { afterAll, afterEach, beforeAll, beforeEach, describe, it } from 'jest-circus';
