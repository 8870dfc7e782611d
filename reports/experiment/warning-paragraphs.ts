/** The warnings on the page of an experiment. */
import type { WarningReview } from '../../sim/base/warning.ts';
import { html, type Markup, withCode } from '../base/markup.ts';
import { warningText } from '../model/warning-sections.ts';

export const warningParagraphs = (review: WarningReview | undefined): readonly Markup[] =>
  (review?.warnings ?? []).map((one) => html`<p class="warning">${withCode(warningText(one))}</p>`);
