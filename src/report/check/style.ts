/** The rules that only the page about one history needs. */
export const checkStyle = `
.part h2{display:flex;flex-wrap:wrap;gap:4px 14px;align-items:center}
.why{margin:0;font-size:16px;max-width:100ch;overflow-wrap:anywhere}
.name{fill:var(--quiet)}
.lane{stroke:var(--line)}
.bar{--edge:var(--ok)}
.bar rect{fill:color-mix(in srgb,var(--edge) 16%,var(--panel));stroke:var(--edge);stroke-width:1.2}
.bar.blocked{--edge:var(--violation)}
.bar.blocked rect{stroke-width:2.2}
.bar.named{--edge:var(--quiet)}
.drawing.whole svg{max-width:100%;height:auto}
.bar.around,.bar.unused{--edge:var(--line)}
.bar.around text,.bar.unused text{fill:var(--quiet)}
.bar.open rect{stroke-dasharray:5 4}
.legend{display:flex;flex-wrap:wrap;gap:4px 18px;margin:0 0 8px;font-size:13px;color:var(--quiet)}
.legend span{display:inline-flex;gap:7px;align-items:center}
.legend i{flex:none;width:26px;height:13px;border-radius:3px;border:1.5px solid var(--edge);background:color-mix(in srgb,var(--edge) 16%,var(--panel))}
.legend .open{border:1.5px dashed var(--quiet);background:none}
.legend .moment{width:9px;height:9px;border:0;border-radius:50%;background:var(--pass)}
.trail{fill:none;stroke:var(--pass);stroke-width:1.3;opacity:.65}
.point{fill:var(--pass);stroke:var(--page);stroke-width:1.5}
.ways{list-style:none;padding:0;margin:8px 0}
.ways li{display:flex;flex-wrap:wrap;gap:5px 7px;align-items:center;margin:7px 0}
.ways code{padding:1px 8px;border-radius:5px;border:1px solid var(--line);background:var(--page)}
.ways .other{color:var(--quiet)}
.ways .perhaps{border-style:dashed}
.ways .stuck{border-color:var(--violation);color:var(--violation);font-weight:600}
.meter{height:8px;border-radius:4px;background:var(--line);overflow:hidden;max-width:420px;margin:8px 0}
.meter div{height:100%;background:var(--unknown)}
`;
