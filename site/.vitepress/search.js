// The search runs in the browser, on an index that is built with the site. test/docs/search.ts tries it.

/** These pages repeat the words of the manual, and answer no question of a user. */
const unlisted = /^(CHANGELOG|docs\/adr\/|docs\/index|docs\/README|examples\/)/;

export const search = {
  provider: "local",
  options: {
    detailedView: true,
    _render: (source, env, md) => (unlisted.test(env.relativePath) ? "" : md.render(source, env)),
    // VitePress sends these functions to the browser as text, so they can use nothing from outside.
    miniSearch: {
      // "mirroring" finds "mirrors".
      options: { processTerm: (term) => term.toLowerCase().replace(/(?<=\w{4})(ing|ed|(?<!s)s)$/, "") },
      searchOptions: {
        fuzzy: (term) => (term.length > 5 ? 0.2 : false),
        prefix: (term) => term.length > 2,
        boostDocument: (id) => {
          if (/\/(contributing|performance)\/|ARCHITECTURE|CONTRIBUTING|\/import|\/fields/.test(id)) return 0.4;
          if (id.includes("/guides/from-")) return 1;
          return id.includes("/guides/") ? 1.5 : id.includes("/filters/") ? 0.7 : 1;
        },
      },
    },
  },
};
