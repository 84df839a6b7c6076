// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

// Follows the node's stream of events, and says so when the stream has stopped.
/* global h, patch, clock, Curves, SECTIONS */

// The node sends an event each second, and one after three seconds when its own engine begins to hang.
const SILENCE_MS = 3500;
const RECONNECT_MS = 1000;
// A connection that the browser has opened in advance holds the answer for load balancers, and it may have opened several.
const QUICK_RETRIES = 6;

const byId = id => document.getElementById(id);
// Without the user and the password that the page's own address may have: fetch refuses those.
const addressOf = path => new URL(path, location.origin + location.pathname);
const curves = new Curves(byId('curves'));
let stream = null;
let timer = 0;
let failures = 0;
let latest = null;

function say(level, sentence) {
  byId('sentence').className = level;
  patch(byId('sentence'), [sentence]);
  document.title = `${level === 'ok' ? '' : '⚠ '}${latest && latest.cluster ? `${latest.cluster} · ` : ''}Carillon`;
}

function show(status) {
  const overview = status.overview;
  latest = overview;
  say(overview.level, overview.sentence);
  patch(byId('where'), [h('strong', {}, 'Carillon'), overview.node ? ` · cluster ${overview.cluster} · seen from ${overview.node}` : '']);
  byId('outdated').hidden = true;
  byId('cluster').hidden = false;
  byId('cluster').className = '';
  Object.entries(SECTIONS).forEach(([id, content]) => patch(byId(id), content(overview, status)));
  curves.show(overview);
}

function lose() {
  say('error', `${latest && latest.node || 'The node'} does not answer, so the state of the cluster is unknown here.`);
  byId('outdated').hidden = false;
  byId('outdated').textContent = `Open this page on another node. ${latest ? `What follows is from ${clock(latest.timeMs)}.` : ''}`;
  byId('cluster').className = 'stale';
  disconnect();
  timer = setTimeout(connect, RECONNECT_MS);
}

async function loadCurves(overview) {
  try {
    const all = new Map(Object.entries(await (await fetch(addressOf('api/curves'))).json()));
    all.forEach((points, name) => {
      const member = overview.members.find(one => one.name === name) || {name, clockOffsetMs: 0};
      points.forEach(point => curves.add(member, point));
    });
    return true;
  } catch (failure) {
    console.warn('The earlier part of the curves is asked for again.', failure);
    return false;
  }
}

function expectEvent() {
  clearTimeout(timer);
  timer = setTimeout(lose, SILENCE_MS);
}

function connect() {
  let needsCurves = true;
  stream = new EventSource(addressOf('api/events'));
  stream.addEventListener('error', () => {
    disconnect();
    if (++failures > QUICK_RETRIES) {
      lose();
    } else {
      connect();
    }
  });
  stream.addEventListener('status', event => {
    failures = 0;
    expectEvent();
    show(JSON.parse(event.data));
    if (needsCurves) {
      needsCurves = false;
      loadCurves(latest).then(isLoaded => { needsCurves = needsCurves || !isLoaded; });
    }
  });
  expectEvent();
}

function disconnect() {
  clearTimeout(timer);
  if (stream) {
    stream.close();
  }
}

// A browser opens only six connections to one port, so a tab that nobody sees gives its stream back.
document.addEventListener('visibilitychange', () => {
  disconnect();
  if (!document.hidden) {
    connect();
  }
});

// The clipboard is open only to pages on localhost or with TLS. Elsewhere the older command copies the selection.
byId('problems').addEventListener('click', ({target}) => {
  if (target.tagName === 'BUTTON') {
    getSelection().selectAllChildren(target.previousSibling);
    if (navigator.clipboard) {
      navigator.clipboard.writeText(target.previousSibling.textContent);
    } else {
      document.execCommand('copy');
    }
  }
});

if (!document.hidden) {
  connect();
}
