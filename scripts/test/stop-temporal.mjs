/** Jest's global teardown for the workflow lane. Jest passes state from the setup only through `globalThis`. */
export default () => globalThis.stopSharedTemporal();
