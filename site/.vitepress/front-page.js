// The README is the front page. The site puts this introduction above it, in place of its title.
const feature = (title, details, link) => ({ title, details, link });

export const frontPage = {
  layout: "home",
  hero: {
    name: "Gatewright",
    text: "The Kubernetes Gateway API, with Envoy",
    tagline: "Run it in a cluster or on your machine. Configure it in YAML or in TypeScript.",
    image: { src: "/logo.svg", alt: "" },
    actions: [
      { theme: "brand", text: "Tutorial", link: "/docs/tutorial" },
      { theme: "alt", text: "Install", link: "/docs/guides/install" },
      { theme: "alt", text: "All pages", link: "/docs/" },
    ],
  },
  features: [
    feature("Route", "HTTP, gRPC, TCP and UDP, with rewrites, retries and canaries.", "/docs/reference/gateway-api"),
    feature("Protect", "Authentication, authorization, rate limits and a WAF.", "/docs/reference/filters/"),
    feature("Review", "See which requests a change affects, before you deploy.", "/docs/reference/commands/diff"),
    feature("Migrate", "Convert the objects of ingress-nginx or Envoy Gateway.", "/docs/reference/commands/import"),
  ],
};
