/** Handles the end of a form without leaving the page. */
export function submitting(act: () => unknown): (event: Event) => void {
  return (event) => {
    event.preventDefault();
    event.stopPropagation(); // the form can be in a dialog of another form
    act();
  };
}
