/** The marker that starts the summary of every PagerDuty page. PagerDuty returns the summary as the title of the incident. */
export const PAGE_MARKER = '[Medic]';

/** The alert rules in docs/alerts.yaml. They are about Medic, and one of them fires for as long as any ticket waits. */
const ALERT_ABOUT_MEDIC = /\bMedic(SeesNothing|IsBlind|MachineTooBusy|Gone|WaitsForPeople)\b/;

/** The reason that the sender gets for such an alert. */
export const OWN_ALERT_REASON = 'the alert was sent by Medic or is about Medic, so a person must handle it';

/**
 * Checks whether the name or title of an incoming alert shows that Medic caused it. A ticket for such an alert could page again, and so
 * loop. Systems on the way may add text on either side.
 */
export const isOwnAlert = (text: string): boolean => text.includes(PAGE_MARKER) || ALERT_ABOUT_MEDIC.test(text);
