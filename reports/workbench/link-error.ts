/** The error for a share link that cannot be read. It replaces the workbench, so that no other design is mistaken for the shared one. */
import { setText, byId } from './elements.ts';

/** Shows the message, and a button with the label `action` that calls `onAction`. */
export function showLinkError(message: string, action: string, onAction: () => void): void {
  document.body.classList.add('has-link-error');
  setText(byId('link-error-text'), message);
  setText(byId('link-error-action'), action);
  byId('link-error-action').onclick = onAction;
  document.documentElement.dataset['ready'] = 'true';
}

export function hideLinkError(): void {
  document.body.classList.remove('has-link-error');
}
