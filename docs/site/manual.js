// Gives each cell the heading of its column, which manual.css shows on a phone.
for (const cell of document.querySelectorAll("main td")) {
  const heading = cell.closest("table").rows[0].cells[cell.cellIndex].textContent;
  if (heading) cell.dataset.label = heading;
}
