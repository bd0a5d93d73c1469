/** The style sheet of `report.html`: phone first, dark where the reader's system is, and printable. */
export const STYLE = `
:root {
  color-scheme: light dark;
  --ground: #fbfbfa; --card: #fff; --ink: #1d2226; --soft: #5c666e; --line: #dfe3e6;
  --pass: #1a7f4b; --fail: #c3272b; --unknown: #9a6700; --skipped: #68737c;
  --wait: #4f86c6; --step: #7a6bb7; --instant: #0f766e; --hurt: #f9e7e7;
}
@media (prefers-color-scheme: dark) {
  :root {
    --ground: #14181b; --card: #1c2226; --ink: #e4e8ea; --soft: #9aa5ac; --line: #333c42;
    --pass: #4ec28a; --fail: #ff7b78; --unknown: #e0ad3f; --skipped: #9aa5ac;
    --wait: #5b93d6; --step: #9787d8; --instant: #4fd1c5; --hurt: #38262a;
  }
}
* { box-sizing: border-box; }
body {
  margin: 0 auto; padding: 1rem; max-width: 78rem; background: var(--ground); color: var(--ink);
  font: 16px/1.5 system-ui, -apple-system, "Segoe UI", Roboto, "DejaVu Sans", sans-serif;
  overflow-wrap: anywhere;
}
h1 { font-size: 1.35rem; margin: 0 0 .25rem; }
h2 { font-size: 1.1rem; margin: 2rem 0 .5rem; }
h3 { font-size: 1rem; margin: 0; font-weight: 600; }
h4 { font-size: .8rem; margin: 1rem 0 .25rem; color: var(--soft); font-weight: 600;
  text-transform: uppercase; letter-spacing: .04em; }
p { margin: .25rem 0; }
a { color: inherit; }
code, pre { font: .85em/1.45 ui-monospace, SFMono-Regular, Menlo, "DejaVu Sans Mono", monospace; }
pre { margin: .5rem 0 0; padding: .6rem; overflow-x: auto; white-space: pre-wrap;
  background: var(--ground); border: 1px solid var(--line); border-radius: .4rem; }
.soft { color: var(--soft); font-size: .9rem; }
.card { background: var(--card); border: 1px solid var(--line); border-left: .3rem solid var(--line);
  border-radius: .5rem; padding: .8rem 1rem; margin: .75rem 0; }
.card.pass { border-left-color: var(--pass); } .card.fail { border-left-color: var(--fail); }
.card.unknown { border-left-color: var(--unknown); }
.card.skipped { border-left-color: var(--skipped); }
.word { font-weight: 700; font-size: .8rem; letter-spacing: .04em; text-transform: uppercase;
  white-space: nowrap; }
.word.pass, .true .mark { color: var(--pass); } .word.fail, .false .mark { color: var(--fail); }
.word.unknown, .unknown .mark { color: var(--unknown); } .word.skipped { color: var(--skipped); }
.headline { font-weight: 600; }
.overview { margin: .5rem 0 1rem; } .overview h2 { margin-top: 1rem; }
.overview dl { margin: 0; font-size: .9rem; line-height: 1.35; }
.overview dl > div { padding: .3rem 0; border-top: 1px solid var(--line); }
.overview dt { font-weight: 700; } .overview dd { margin: 0; } .overview dd p { margin: .1rem 0; }
.overview dd.skipped { color: var(--soft); font-style: italic; } .overview dd .word { font-style: normal; }
.headroom { margin: .5rem 0; } .headroom figcaption span { margin-right: .2rem; }
.headroom svg { display: block; width: 100%; max-width: 32rem; margin-top: .3rem; font-size: 10px; fill: var(--soft); }
.headroom .grid { stroke: var(--line); } .headroom .rule { stroke: var(--soft); stroke-dasharray: 1 2; }
.headroom polyline { fill: none; stroke: var(--step); stroke-width: 1.5; } .headroom .median { stroke-dasharray: 4 3; }
.point { font-size: 12px; font-weight: 700; text-anchor: middle; dominant-baseline: central; }
.point.true { fill: var(--pass); } .point.false { fill: var(--fail); } .point.unknown { fill: var(--unknown); }
.beside { display: grid; grid-template-columns: minmax(0, 2fr) minmax(0, 3fr); gap: 0 1.5rem; align-items: start; }
.beside li, .beside .hint { font-size: .9rem; line-height: 1.4; } .beside h4 { margin-top: .5rem; }
.beside pre { margin: .2rem 0; padding: .35rem .6rem; } .repeat { user-select: all; }
.repeat span { display: inline-block; }
.map { margin: .5rem 0; max-width: 40rem; font-size: .75rem; line-height: 1.3; }
.map small { font-size: inherit; } .map > small { display: flex; justify-content: space-between; gap: 1rem; color: var(--soft); }
.map .zones { display: grid; grid-template-columns: repeat(auto-fit, minmax(6.5rem, 1fr)); gap: .3rem; margin: .1rem 0 .4rem; }
.map .zones > div { padding: .2rem .3rem; border: 1px solid var(--line); border-radius: .4rem; background: var(--card); }
.map .node { display: flex; flex-wrap: wrap; gap: .15rem; margin-top: .1rem; padding: .15rem; border-radius: .3rem;
  border: 1px solid var(--line); }
.map .node small { flex: 1 0 100%; opacity: .75; }
.map .pod { padding: 0 .3rem; border: 1px solid var(--wait); border-radius: .5rem; }
.map .voter { background: var(--wait); color: #fff; } .map .primary { font-weight: 700; border-color: currentColor; }
.map .proxy, .map .operator { border-color: var(--step); }
.map .zones > .lost, .map .node.down { background: #050607; color: #e4e8ea; border-color: var(--fail); }
.map .lost .node { border-color: #555; }
.map .pod.down, .map .lost .pod { background: none; color: inherit; border: 1px dashed var(--fail); }
.counts { display: grid; grid-template-columns: repeat(4, 1fr); gap: .5rem; margin: 1rem 0; }
.counts div { background: var(--card); border: 1px solid var(--line); border-radius: .5rem;
  padding: .5rem; text-align: center; }
.counts b { display: block; font-size: 1.5rem; line-height: 1.2; }
.counts .none b { color: var(--soft); font-weight: 400; }
.answer { margin-bottom: 1.5rem; }
.answer ul { margin: 0; padding-left: 1.2rem; } .answer li { margin-bottom: .35rem; }
.trials { margin: .75rem 0; overflow-x: auto; } .trials td { white-space: nowrap; }
pre .red { color: var(--fail); } pre .green { color: var(--pass); }
.reason { font-weight: 600; white-space: pre-wrap; margin-top: .5rem; }
.hint::before { content: "→ "; }
ul.evidence { list-style: none; margin: 0; padding: 0; }
ul.evidence > li { display: grid; grid-template-columns: 1.3rem 1fr; padding: .2rem 0; }
.mark { font-weight: 700; }
table { border-collapse: collapse; width: 100%; font-size: .9rem; }
th, td { text-align: left; vertical-align: top; padding: .3rem .75rem .3rem 0;
  border-top: 1px solid var(--line); }
th { font-weight: 600; white-space: nowrap; }
table.data { width: auto; margin: .1rem 0 .3rem; }
.data .data th { color: var(--soft); }
.data td, .data th { font-size: .8rem; font-weight: 400; padding: 0 1rem 0 0; border: 0; }
.numbers { margin-bottom: .5rem; }
.numbers td, .numbers th { font-size: .85rem; padding: .2rem .75rem .2rem 0; }
.whole-words { overflow-wrap: normal; } .numbers.whole-words th { white-space: normal; }
.numbers .at { text-align: right; white-space: nowrap; font-variant-numeric: tabular-nums; }
.timeline { font-size: .85rem; }
.row { margin: .3rem 0; }
.row .label { display: flex; justify-content: space-between; gap: 1rem; }
.row .label span:last-child { color: var(--soft); white-space: nowrap; }
.track { display: block; width: 100%; height: .55rem; border-radius: .2rem; background: var(--line); }
.wait { fill: var(--wait); } .step { fill: var(--step); } .instant { fill: var(--instant); }
.bar { fill: var(--instant); } .reference { fill: var(--skipped); }
.key b { display: inline-block; width: .9rem; height: .55rem; border-radius: .2rem; }
.key .wait { background: var(--wait); } .key .step { background: var(--step); }
.key .stripes { background: repeating-linear-gradient(to right, var(--fail) 0 2px, transparent 2px 4px); }
.key .instant { background: var(--instant); } .key .late { background: var(--fail); }
.hurt { fill: var(--fail); opacity: .25; }
.scenario { fill: var(--soft); } .late { fill: var(--fail); }
.picture { margin: .5rem 0; font-size: .85rem; line-height: 1.3; }
.picture small { color: var(--soft); font-size: .75rem; }
.picture .lane { display: grid; grid-template-columns: 15.5rem 1fr 10.5rem; gap: 0 .6rem;
  align-items: center; margin: 0; color: inherit; font-size: inherit; }
.beside .picture .lane { grid-template-columns: 13.3rem 1fr 10.8rem; }
.picture .lane .track { position: relative; align-self: stretch; height: auto; min-height: 1.4rem;
  border-radius: 0; background: linear-gradient(to right, transparent var(--broken),
    var(--hurt) var(--broken) var(--healed), transparent var(--healed)); }
.picture .track::after { content: ""; position: absolute; inset: 0; pointer-events: none;
  background: linear-gradient(var(--fail), var(--fail)) var(--broken) 0 / 1px 100% no-repeat,
    linear-gradient(var(--pass), var(--pass)) var(--well) 0 / 1px 100% no-repeat; }
.picture .zone { padding-top: .3rem; }
.picture .axis .track { background: none; } .picture .axis .track::after { content: none; }
.picture .requests .track { min-height: 2.6rem; } .picture .latency .track { min-height: 1.6rem; }
.picture svg { position: absolute; width: 100%; height: 100%; }
.picture i, .picture .track b { position: absolute; top: .15rem; bottom: .15rem; overflow: hidden;
  font-style: normal; font-size: .75rem; white-space: nowrap; }
.picture i[style*="width"] { min-width: 3px; text-indent: .25rem; border-radius: .15rem; background: var(--fail);
  color: var(--card); }
/* A word that doesn't fit into its block drops to a hidden second line, so that none is cut. */
.picture i[style*="width"] { white-space: normal; } .picture i span { display: inline-block; white-space: nowrap; text-indent: 0; }
.picture i[style*="width"]::before { content: ""; display: inline-block; height: 100%; vertical-align: top; }
.picture i.ready { background: linear-gradient(var(--pass), var(--pass)) center / 100% 2px no-repeat; }
.picture .late { opacity: .6; }
.picture i.search, .key .search { background: var(--ground); border: 1px dashed var(--soft); color: var(--soft); }
.picture i.search { text-align: center; } .picture i.search span { white-space: normal; max-width: calc(100% - .5rem); }
.picture i.absent { background: none; }
.picture i.pending, .picture i.starting { background: var(--card); color: inherit;
  border: 2px dashed var(--unknown); line-height: 1; }
.picture summary > small::after { content: " ▸"; }
.picture [open] > summary > small::after { content: " ▾"; }
.picture ul, .picture p { margin: .2rem 0 .4rem; }
.served { fill: var(--wait); } .unserved { fill: var(--fail); } .slow { fill: var(--step); }
.unrecorded { fill: var(--line); } .key .unrecorded { background: var(--line); } .key span { white-space: nowrap; }
details summary { cursor: pointer; color: var(--soft); font-size: .9rem; margin-top: .5rem; }
.trend ul { margin: 0; padding-left: 1.2rem; }
.controls { position: sticky; top: 0; z-index: 1; display: flex; flex-wrap: wrap; gap: .3rem .9rem;
  align-items: center; padding: .5rem 0; background: var(--ground); font-size: .9rem; }
.controls label { white-space: nowrap; cursor: pointer; }
#search { flex: 1 1 12rem; font: inherit; padding: .25rem .5rem; }
.entry { margin: 0 0 .2rem; padding: .15rem .6rem; border-radius: .3rem; }
.entry > summary { display: grid; grid-template-columns: 6rem 1fr auto; gap: 0 .6rem; margin: 0;
  align-items: center; color: inherit; line-height: 1.3; }
.entry > summary > .word::before { content: "▸ "; } .entry[open] > summary > .word::before { content: "▾ "; }
.entry > summary small { color: var(--soft); }
.entry article { padding: .3rem 0 .6rem; scroll-margin-top: 8rem; }
.nights, .spark { display: inline-flex; gap: 1px; align-items: end; height: 1rem; vertical-align: middle; }
.nights i, .spark i { width: 4px; min-height: 1px; background: var(--wait); }
.nights i { height: 100%; background: var(--fail); } .nights .unknown { background: var(--unknown); }
.nights .pass { height: 45%; background: var(--pass); } .nights .skipped { height: 15%; background: var(--skipped); }
.spark.worse i:last-child { background: var(--fail); }
${['pass', 'fail', 'unknown', 'skipped', 'worse', 'flaky'].map((kind) => `main:has(#only-${kind}:checked) .entry:not(.${kind})`).join(',\n')} { display: none; }
@media (max-width: 60rem) { .beside { display: block; } }
@media (max-width: 40rem) {
  body { padding: .6rem; font-size: 15px; line-height: 1.4; } h1 { font-size: 1.15rem; } .card { padding: .5rem .6rem; }
  .trials tr { display: flex; flex-wrap: wrap; gap: 0 .75rem; padding: .2rem 0; border-top: 1px solid var(--line); }
  .trials tr:first-child { display: none; } .trials td { padding: 0; border: 0; white-space: normal; }
  .trials td[data-name]::before { content: attr(data-name) ": "; color: var(--soft); }
  .numbers td, .numbers th { padding-right: .35rem; font-size: .8rem; }
  .controls { position: static; } .nights i, .spark i { width: 2px; }
  .entry > summary { grid-template-columns: 1fr auto; } .entry > summary .name { grid-area: 2 / 1 / 3 / 3; }
  .picture .lane, .beside .picture .lane { grid-template-columns: 1fr fit-content(55%); padding-top: .2rem; }
  .picture .track { grid-area: 2 / 1 / 3 / 3; }
  th { white-space: normal; }
  .counts { grid-template-columns: repeat(2, 1fr); }
  .stack th, .stack td { display: block; padding-right: 0; }
  .stack td { border-top: 0; padding-top: 0; }
}
@media print {
  :root { --ground: #fff; --card: #fff; --ink: #000; --soft: #444; --line: #bbb; }
  body { max-width: none; font-size: 10.5pt; padding: 0; }
  .controls { display: none; }
  .card { break-inside: avoid-page; }
  .row, li, tr { break-inside: avoid; }
  .track, .track * { print-color-adjust: exact; -webkit-print-color-adjust: exact; }
  details::details-content { content-visibility: visible; block-size: auto; }
}
`
