// oxlint-disable-next-line import/no-unassigned-import -- Vite adds the styles to each page.
import "./style.css";

// oxlint-disable-next-line import/no-default-export -- VitePress reads the default export.
export { default } from "vitepress/theme";
