/**
 * The marker that starts the summary of every PagerDuty page. PagerDuty returns the summary as the incident's title.
 */
export const PAGE_MARKER = '[Medic]';

/**
 * Matches the names of the alert rules in docs/alerts.yaml, which monitor Medic itself. One of them fires for as long
 * as any ticket is waiting for a person.
 */
const ALERT_ABOUT_MEDIC = /\bMedic(SeesNothing|IsBlind|MachineTooBusy|Gone|WaitsForPeople)\b/;

/**
 * The reason returned to the sender when an alert is ignored because it originated from Medic or is about Medic itself.
 */
export const OWN_ALERT_REASON = 'the alert was sent by Medic or is about Medic, so a person must handle it';

/**
 * Checks whether an incoming alert's name or title shows that Medic caused it. A ticket for such an alert could page
 * again and cause a loop. The match is on a substring, because systems that forward the alert may add text on either
 * side.
 */
export const isOwnAlert = (text: string): boolean => text.includes(PAGE_MARKER) || ALERT_ABOUT_MEDIC.test(text);
