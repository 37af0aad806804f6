const ERROR_PATTERNS = {
  'strict tools': /\bstrict\b|grammar|structured.outputs?|schemas? (is|contains) too|too many optional parameters/i,
  'prompt caching': /cache_control|prompt caching/i,
  effort: /output_config|\beffort\b/i,
} as const;

export type OptionalFeature = keyof typeof ERROR_PATTERNS;

/** Matches the message text, because no platform returns a specific error code for an unsupported feature. */
export const findMentionedFeatures = (errorText: string): OptionalFeature[] =>
  (Object.keys(ERROR_PATTERNS) as OptionalFeature[]).filter((feature) => ERROR_PATTERNS[feature].test(errorText));
