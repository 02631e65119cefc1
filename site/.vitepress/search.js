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
      options: {
        // The small words of a question are left out, and "mirroring" finds "mirrors".
        processTerm: (term) =>
          /^(an?|and|are|at|be|by|can|do|does|for|from|how|i|in|is|it|my|of|on|or|should|the|to|what|why|with)$/i.test(
            term,
          )
            ? undefined
            : term.toLowerCase().replace(/(?<=\w{4})(ing|ed|(?<!s)s)$/, ""),
      },
      searchOptions: {
        fuzzy: (term) => (term.length > 5 ? 0.2 : false),
        prefix: (term) => term.length > 2,
        boostDocument: (id) => {
          if (/\/(contributing|performance)\/|ARCHITECTURE|CONTRIBUTING|\/import|\/fields/.test(id)) return 0.4;
          if (id.includes("/guides/from-")) return 1;
          if (id.endsWith("#fields") || /\/filters\/(\w+_|cors|csrf|buffer|fault|ratelimit|transform)/.test(id))
            return 0.7;
          return id.includes("/guides/") ? 1.5 : 1;
        },
      },
    },
  },
};
