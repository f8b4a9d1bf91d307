/** The rules that only the claims page needs. */
const kinds = ['holds', 'qualified', 'refuted', 'undecided', 'open'];

/** Hides the claims of the other verdicts, but never the one that a link leads to. */
const filters = kinds
  .map(
    (kind) => `#claims:has([value=${kind}]:checked) .claim:not(.${kind},:target),
#claims:has([value=${kind}]:checked) .chapter:not(:has(.${kind},:target)){display:none}
`,
  )
  .join('');

export const claimsStyle = `
:root{--page:light-dark(#fafaf8,#101317)}
:root:lang(en) .zh,:root:lang(zh) .en{display:none}
main,.masthead{max-width:1080px}
.masthead nav{align-items:baseline}
#language{border-color:transparent;background:none;color:inherit;font-size:inherit}
main>header{margin:56px 0 0}
h1{font-size:40px;line-height:1.15;letter-spacing:-.02em;margin:0 0 14px;max-width:22em;text-wrap:balance}
main>header p{font-size:18px;color:var(--quiet);max-width:44em;margin:0}
section{background:none;border:0;padding:0;margin:64px 0 0}
h2{font-size:24px;letter-spacing:-.01em;margin:0 0 16px;text-wrap:balance}
ol{list-style:none;margin:0;padding:0}
.row{display:grid;grid-template-columns:5fr 7fr;gap:2px 40px;padding:16px 0;border-top:1px solid var(--line)}
.row h3,.row h4,.row p{margin:0;text-wrap:pretty}
#leads .row{padding:20px 0}
#leads h3{font-size:19px;line-height:1.35}
#leads p{font-size:17px}
.scene,#leads a{display:block;width:fit-content;margin-top:4px;text-underline-offset:3px}
.links{display:flex;flex-wrap:wrap;gap:0 24px}
.scene::after{content:" →"}
fieldset{display:flex;flex-wrap:wrap;gap:8px;border:0;margin:0;padding:0}
legend{position:absolute;clip-path:inset(50%)}
label{position:relative;cursor:pointer}
label input{position:absolute;inset:0;opacity:0;margin:0;cursor:pointer}
label span{display:inline-block}
label>span{padding:5px 13px;border:1px solid var(--line);border-radius:99px}
label b{font-weight:400;color:var(--quiet);font-variant-numeric:tabular-nums}
label:hover>span{border-color:var(--quiet)}
:checked+span,:checked+span b{background:var(--ink);border-color:var(--ink);color:var(--page)}
:focus-visible+span{outline:2px solid var(--accent);outline-offset:2px}
${filters}
.chapter{margin:44px 0 0}
.chapter>h3{font-size:18px;margin:0 0 12px}
.claim{scroll-margin-top:16px}
.claim h4{font-size:15px;font-weight:400}
.row>p>b:first-child{color:var(--tone)}
.claim{container-type:inline-size;grid-template-rows:auto 1fr}
.claim h4{grid-row:span 2}
.claim details{min-width:0}
.claim details>summary{margin:4px 0 0}
.claim>details>summary{width:fit-content;color:var(--quiet);font-size:13px}
.claim>details[open]{margin-bottom:18px}
.claim details p{margin:10px 0}
.claim h5{font-size:14px;margin:16px 0 6px}
.holds{--tone:var(--pass)}
.qualified{--tone:var(--unknown)}
.refuted{--tone:var(--fail)}
.undecided{--tone:var(--harness-error)}
.open{--tone:var(--not-exercised)}
.bad{color:var(--violation)}
.finding{display:grid;grid-template-columns:22px minmax(0,1fr);margin:5px 0}
.finding .mark{font-weight:700;color:var(--tone)}
.finding summary{color:var(--accent)}
.finding .drawing{width:100cqw;margin-left:calc((40px - 100cqw)*5/12 - 62px)}
.world{display:block;font-weight:600}
.world::first-letter{text-transform:uppercase}
.lane{stroke:var(--line);stroke-width:2}
.lane-name{font-weight:700}
.rule{stroke:var(--line);stroke-dasharray:2 4}
.variables{list-style:decimal;padding-left:28px;overflow-wrap:anywhere}
.drawing .number{fill:var(--quiet)}
.arrow{stroke:var(--accent);stroke-width:1.6}
.head,.dot{fill:var(--accent)}
.message,.note{paint-order:stroke;stroke:var(--page);stroke-width:4px}
.action{font-weight:600}
@media (max-width:700px){
main,.masthead{padding-left:20px;padding-right:20px}
main>header{margin-top:28px}
h1{font-size:30px}
section{margin-top:48px;padding:0}
.row{grid-template-columns:minmax(0,1fr);gap:6px}
.claim h4{font-weight:600}
.claim h4{grid-row:auto}
.finding .drawing{margin-left:-22px}
}
`;
