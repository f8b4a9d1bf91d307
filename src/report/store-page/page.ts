/** The common parts of the pages about a store. */
import { type Html, html } from '../html.ts';
import { type Page, renderPage } from '../page.ts';

const style = `
.filter{display:flex;flex-wrap:wrap;gap:8px 12px;align-items:end;margin:0 0 14px}
.filter label{display:grid;gap:2px;font-size:12px;color:var(--quiet)}
.filter input,.filter select,.filter button,.compare-bar button{font:inherit;font-size:14px;color:var(--ink);background:var(--page);border:1px solid var(--line);border-radius:6px;padding:0 10px;height:34px}
.filter input[type=search]{width:34ch;max-width:70vw}
.filter button,.compare-bar button{cursor:pointer;border-color:var(--accent);color:var(--accent)}
.store{table-layout:fixed;width:100%}
.store .pick{width:30px}
.store .result{width:190px}
.store .time{width:140px;white-space:nowrap;font-variant-numeric:tabular-nums}
.store .run{overflow-wrap:anywhere}
.store .run p{margin:1px 0 0}
.store .run .quiet{font-size:13px}
.store .finding{display:-webkit-box;-webkit-box-orient:vertical;-webkit-line-clamp:5;overflow:hidden}
.store tr:hover>td{background:var(--page)}
.badge.unfinished{color:var(--quiet)}
#strip{margin:0 0 18px}
#strip ol{display:flex;gap:1px;height:46px;margin:0;padding:0;list-style:none;border-bottom:1px solid var(--line)}
#strip li{flex:1 1 0;max-width:16px;min-width:0;display:flex;align-items:flex-end}
#strip li:first-child{margin-left:auto}
#strip li a{display:flex;flex-direction:column;flex:1;height:55%;min-width:0}
#strip li a:has(.trouble){height:78%}
#strip li a:has(.violation){height:100%}
#strip li a:hover{outline:2px solid var(--accent)}
#strip .later{opacity:.35}
#strip i{flex:1 1 0;min-height:22%;background:var(--tone)}
#strip i.pass{--tone:color-mix(in srgb,var(--pass) 45%,var(--panel))}
#strip i.planted-bug{--tone:color-mix(in srgb,var(--accent) 45%,var(--panel))}
#strip i.trouble{--tone:var(--unknown)}
#strip p{display:flex;justify-content:space-between;gap:4px 16px;margin:6px 0 0;font-size:13px;color:var(--quiet)}
#strip p span{white-space:nowrap}
#strip p span:nth-child(2){display:flex;flex-wrap:wrap;justify-content:center;gap:2px 16px}
#strip p a.planted-bug{--tone:var(--accent)}
#strip p a{color:var(--tone,var(--quiet));text-decoration:none}
#strip p a:hover{text-decoration:underline}
@media(max-width:1000px){
.store thead{display:none}
.store,.store tbody{display:block}
.store tr{display:grid;grid-template-columns:30px 1fr auto;border-bottom:1px solid var(--line);padding:8px 0}
.store td{border:0;padding:0;width:auto!important}
.store .run{grid-area:2/2/3/4}
#strip p{flex-wrap:wrap}
#strip p span:nth-child(2){order:1;flex:0 0 100%;justify-content:flex-start}
}
.compare-bar{display:flex;gap:14px;align-items:center;margin:12px 0 0;position:sticky;bottom:0;background:var(--panel);padding:10px 0;border-top:1px solid var(--line)}
.pair{table-layout:fixed}
.pair thead th{width:22%}
.pair td,.pair th,#summary{overflow-wrap:anywhere}
#summary ul{margin:10px 0;padding-left:20px}
#summary p{margin:0}
.pair tr.differs>*{background:color-mix(in srgb,var(--info) 13%,var(--panel))}
.pair tr.differs th::after{content:" ≠";color:var(--info)}
.pair thead td{font-weight:600;border-bottom:2px solid var(--line)}
`;

/** Pages load no resources and run no scripts. Forms may only be sent to this server. */
export const PAGE_POLICY =
  "default-src 'none'; style-src 'unsafe-inline'; img-src data:; form-action 'self'; base-uri 'none'";

export function page(title: string, about: Page['about'], body: Html): string {
  return renderPage({ title, about, body, style });
}

/** A link to the report in a folder of the store. The path of the folder is also the name of the run. */
export function reportLink(path: string): Html {
  return html`<a href="/run/${path.split('/').map(encodeURIComponent).join('/')}/report.html">${path}</a>`;
}

export const listLink: Html = html`<a href="/">← All runs</a>`;

/** A stored report must work as a plain file, so the link to the list is added only when the report is served. */
export function withListLink(report: string): string {
  return report.replace('<header class="masthead">', (start) => start + listLink.text);
}
