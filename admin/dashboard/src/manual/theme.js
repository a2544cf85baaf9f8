// Applies the theme that was chosen in the dashboard (see ../theme.ts) before a page of the manual is drawn.
document.documentElement.dataset.theme = localStorage.getItem("relais.theme") ?? "system";
