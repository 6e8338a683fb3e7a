// Copying to the clipboard. It needs no other script.

/**
 * Copies `text`, and shows `confirmation` on the button for a moment.
 * @param {string} text
 * @param {HTMLElement} button
 * @param {string} confirmation
 */
async function copyText(text, button, confirmation) {
  try {
    await navigator.clipboard.writeText(text);
  } catch {
    // Not every browser gives a clipboard to a page that was opened from a disk.
    const field = document.createElement('textarea');
    field.value = text;
    document.body.append(field);
    field.select();
    document.execCommand('copy');
    field.remove();
  }
  const before = button.textContent;
  button.textContent = confirmation;
  setTimeout(() => (button.textContent = before), 1200);
}
