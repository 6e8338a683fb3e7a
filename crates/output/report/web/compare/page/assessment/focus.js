// Keeps the keyboard focus on a control while the page is drawn again.

/**
 * Returns a function that focuses `control`, or the control that has since taken its place.
 * @param {Element | null} control
 */
function rememberFocus(control) {
  // These elements stay, and drawing replaces their content.
  const section = control?.closest('header, section, aside');
  const controls = () => [...(section?.querySelectorAll('a, button, input') ?? [])];
  const position = controls().findIndex(candidate => candidate === control);
  return () => {
    const successor = controls()[position];
    if (successor instanceof HTMLElement) successor.focus();
  };
}
