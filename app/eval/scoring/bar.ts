import { type Html, html } from './html.js';

/** Renders a segment of a horizontal bar. Both ends are fractions from 0 to 1. */
export const renderBar = ({ from, to }: { readonly from: number; readonly to: number }): Html =>
  html`<span class="bar"><i style="left:${percent(from)};width:${percent(Math.max(0.01, to - from))}"></i></span>`;

const percent = (part: number): string => `${(100 * part).toFixed(1)}%`;
