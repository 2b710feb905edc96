// Finds the section of the manual for a pasted message. The theme's own search stays in use for a few keywords. It cannot
// do this job: it reads colons and hyphens as operators, ignores the order of words, and ranks whole pages.
//
// A section that the message names comes first. The others are ranked by their best passage, with BM25 over words and
// pairs of adjacent words. Ids and times occur in no passage, so they do not count. passages.py writes the index.
(() => {
  const MAX_KEYWORDS = 3;
  const MAX_RESULTS = 8;
  const K1 = 1.2; // the usual parameters of BM25
  const B = 0.75;
  const STACK_FRAME = /\bat \S+\([^()]*\)/g;
  const JAVA_PACKAGE = /\b(?:[a-z]\w*\.)+(?=[A-Z])/g;
  const POINTER = /docs\/([\w/-]+)\.md(#[\w-]+)?/;

  const site = new URL(".", document.currentScript.src);
  const input = document.querySelector("[data-md-component=search-query]");
  const list = element("ol", "md-search-result__list message-results");
  let index;

  function element(tag, className, ...children) {
    const created = Object.assign(document.createElement(tag), { className });
    created.append(...children);
    return created;
  }

  function isMessage(query) {
    return /[:"'#=]|\wException\b/.test(query) || query.trim().split(/\s+/).length > MAX_KEYWORDS;
  }

  function terms(text) {
    const words = text.replace(STACK_FRAME, "").replace(JAVA_PACKAGE, "").toLowerCase().match(/\b[a-z]\w*/g) ?? [];
    return new Set([...words, ...words.slice(1).map((word, i) => `${words[i]} ${word}`)]);
  }

  async function load() {
    const { titles, passages } = await (await fetch(new URL("search/passages.json", site))).json();
    const byTerm = new Map();
    for (const passage of passages) {
      const own = terms(passage.text);
      passage.size = own.size;
      for (const term of own) {
        if (!byTerm.has(term)) byTerm.set(term, []);
        byTerm.get(term).push(passage);
      }
    }
    const meanSize = passages.reduce((sum, passage) => sum + passage.size, 0) / passages.length;
    return { titles, passages, byTerm, meanSize };
  }

  /** Returns the passages that have a term of the query, the best one first. */
  function rank(query, { passages, byTerm, meanSize }) {
    const scores = new Map();
    for (const term of terms(query)) {
      const matches = byTerm.get(term) ?? [];
      const rarity = Math.log(1 + (passages.length - matches.length + 0.5) / (matches.length + 0.5));
      for (const passage of matches) {
        const score = rarity / (1 + K1 * (1 - B + (B * passage.size) / meanSize));
        scores.set(passage, (scores.get(passage) ?? 0) + score);
      }
    }
    return [...scores.keys()].sort((a, b) => scores.get(b) - scores.get(a));
  }

  /** Returns one passage for each of the best sections. */
  function search(query, loaded) {
    const ranked = rank(query, loaded);
    const [, page, anchor] = query.match(POINTER) ?? [];
    const isNamed = ({ section }) => (anchor ? section === `${page}.html${anchor}` : section.startsWith(`${page}.html#`));
    const named = page && [...ranked, ...loaded.passages].find(isNamed);
    const bySection = new Map();
    for (const passage of named ? [named, ...ranked] : ranked) {
      if (!bySection.has(passage.section)) bySection.set(passage.section, passage);
    }
    return [...bySection.values()].slice(0, MAX_RESULTS);
  }

  function render({ section, text }, titles) {
    const title = element("h1", "md-search-result__title", titles[section]);
    const article = element("article", "md-search-result__article", title, element("p", "md-search-result__teaser", text));
    article.dataset.mdScore = Number.MAX_VALUE; // on Enter, the theme opens the first result with the highest score
    const link = element("a", "md-search-result__link", article);
    link.href = new URL(section, site);
    return element("li", "md-search-result__item", link);
  }

  async function update() {
    const query = input.value;
    const loaded = isMessage(query) && (await (index ??= load()));
    if (query !== input.value || query === list.dataset.query) return;
    const found = loaded ? search(query, loaded) : [];
    list.replaceChildren(...found.map((passage) => render(passage, loaded.titles)));
    list.parentElement.classList.toggle("has-message-results", found.length > 0);
    list.dataset.query = query;
  }

  // The theme expects its own elements as the first and the last child.
  document.querySelector(".md-search-result__meta").after(list);
  input.addEventListener("input", update);
  input.addEventListener("focus", update);
  input.form.addEventListener("reset", () => setTimeout(update));
})();
