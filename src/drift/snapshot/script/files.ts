/** How much the script reads from the end of a log file. */
export const LOG_TAIL_BYTES = 49_152;
