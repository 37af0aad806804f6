/** The checks that fail when a store falls behind its peers. */
export const LAGGING_STORE_EFFECTS = ['regions-no-pending-peer', 'regions-no-down-peer'];

/** The checks that fail when a store stops serving. */
export const LOST_STORE_EFFECTS = [...LAGGING_STORE_EFFECTS, 'regions-have-leader', 'regions-have-majority'];
