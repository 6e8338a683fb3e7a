// The copy buttons of the fragments, which stay hidden without JavaScript.

for (const fragment of document.querySelectorAll('.fragment')) {
  const button = fragment.querySelector('button');
  const text = fragment.querySelector('code')?.textContent;
  if (button && text) {
    button.hidden = false;
    button.onclick = () => copyText(text, button, button.dataset.copied ?? '');
  }
}
