// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

// The content of the page's sections, by the id of their places. Each function gets the overview, and the whole status document.
/* global h, table, badge, count, bytes, duration, clock, drawRing */
/* exported SECTIONS */

function hint(text) {
  return h('p', {class: 'hint'}, text);
}

// A list that scrolls must be able to take the focus, or the keyboard could not scroll it.
function scrolling(label, content) {
  return h('div', {class: 'scroll', tabindex: 0, role: 'group', 'aria-label': label}, content);
}

function problemItem(problem, nowMs) {
  const since = problem.sinceMs < 0 ? null
    : h('span', {class: 'hint'}, ` Since ${clock(problem.sinceMs)}, for ${duration(Math.max(1, (nowMs - problem.sinceMs) / 1000))}.`);
  return h('li', {class: 'problem'}, badge(problem.level, problem.level), h('div', {},
    h('p', {}, problem.text, since),
    problem.advice ? hint(problem.advice) : null,
    problem.command ? h('div', {class: 'command'}, h('code', {}, problem.command),
      h('button', {type: 'button', 'aria-label': `Copy the command ${problem.command}`}, 'Copy')) : null));
}

function transferSection({node, kind, donor, done, total, secondsLeft}) {
  const isSnapshot = kind === 'snapshot';
  const title = !isSnapshot ? `${node} catches up from the log`
    : donor ? `${node} receives a snapshot from ${donor}` : `${node} waits for a donor`;
  const amount = isSnapshot ? `${bytes(Math.max(0, done))} of about ${bytes(total)}` : `${count(done)} of ${count(total)} write sets`;
  const left = secondsLeft < 0 ? 'time left unknown' : `about ${duration(Math.max(1, secondsLeft))} left`;
  return h('section', {}, h('h2', {}, title),
    h('progress', total > 0 ? {'aria-label': title, max: total, value: Math.max(0, done)} : {'aria-label': title}),
    total > 0 ? hint(`${amount}, ${left}`) : null);
}

function ddlState({state, runningMs, obstacle}) {
  const time = duration(runningMs / 1000);
  return {passing: `running for ${time}; writes to other tables pass${obstacle ? `; ${obstacle}` : ''}`,
    blocking: `running for ${time}; all writes wait because ${obstacle}`,
    repeating: `running again after a crash, for ${time}`, ended: runningMs < 0 ? 'ended' : `ended after ${time}`}[state] || 'not begun';
}

function ddlWaiters({connection, heldClients, stoppedAt}) {
  return [connection >= 0 && `its client (connection ${connection})`,
    heldClients > 0 && `${heldClients} writer${heldClients > 1 ? 's' : ''}`,
    stoppedAt >= 0 && `write set ${stoppedAt} and all after it`].filter(Boolean).join(', ') || '–';
}

function ddlSection(ddl) {
  return h('section', {}, h('h2', {}, `DDL is running, since ${clock(Date.parse(ddl.since))}`), h('p', {}, h('code', {}, ddl.statement)),
    table('', [['Node', node => node.name], ['State', ddlState], ['Waiting', ddlWaiters]], ddl.nodes));
}

function role(member) {
  return [member.self && 'this node', member.writer && 'writer', member.draining && 'draining',
    member.replica && `replica ${member.replica}`].filter(Boolean).join(', ') || '–';
}

function memberTable({members}) {
  return table('cards', [
    ['Node', member => h('strong', {}, member.name)],
    ['State', member => badge(member.level, member.state)],
    ['Role', role],
    ['Votes', member => member.missing ? '–' : count(member.weight), 'number'],
    ['Lag', member => count(member.lagWriteSets) + (member.lagSeconds >= 1 ? ` (${duration(member.lagSeconds)})` : ''), 'number'],
    ['Clients', member => count(member.clients), 'number'],
    ['Disk free', member => bytes(member.diskFreeBytes), 'number'],
    ['Log reaches', member => member.logReachSeconds < 1 ? '–' : `≥ ${duration(member.logReachSeconds)}`, 'number'],
    ['Server', member => [member.server || '–', h('br', {}), h('span', {class: 'hint'}, member.version && `Carillon ${member.version}`)],
      'widest'],
  ], members);
}

function party({node, connection}, isAborted) {
  const details = [connection > 0 && `connection ${connection}`, isAborted && 'aborted'];
  return [node, h('div', {class: 'hint'}, details.filter(Boolean).join(', '))];
}

function conflictList({conflicts, conflictTables}) {
  if (conflicts.length === 0) {
    return [hint('No transaction has lost a conflict since the sidecars started.')];
  }
  const most = conflictTables.slice(0, 3).map(one => `${one.name} (${count(one.conflicts)})`).join(', ');
  return [most ? hint(`This node has counted most for ${most}.`) : null,
    scrolling('Latest conflicts', table('cards', [
      ['Time', conflict => clock(conflict.atMs), 'word'],
      ['Table', conflict => h('code', {}, conflict.table), 'wide'],
      ['Row', conflict => h('code', {}, conflict.key || 'unknown'), 'widest'],
      ['Winner', conflict => party(conflict.winner, false), 'word'],
      ['Loser', conflict => party(conflict.loser, conflict.forced), 'word'],
    ], conflicts))];
}

function sessionList({sessions}) {
  const rows = sessions.flatMap(({endpoint, groups}) => groups.map(group => ({endpoint, ...group})));
  if (rows.length === 0) {
    return [hint(sessions.length === 0 ? 'No endpoint runs. Clients that connect to a server directly are not shown here.'
      : 'No client is connected to an endpoint.')];
  }
  return [scrolling('Sessions', table('cards', [
    ['Endpoint', row => row.endpoint], ['Server', row => row.server || 'none'], ['User', row => row.user || 'others'],
    ['Count', row => count(row.count), 'number'], ['Can move', row => row.pinnedBy ? `no: ${row.pinnedBy}` : 'yes'],
  ], rows))];
}

function linkList({links}) {
  return links.length === 0 ? [hint('This node has no link.')] : [scrolling('Links', table('cards', [
    ['From, to', link => `${link.from} → ${link.to}${link.network ? ` (network ${link.network})` : ''}`, 'word'],
    ['Address', link => link.address, 'word wide'],
    ['Round trip', link => link.state === 'up' ? duration(link.roundTripUs / 1e6) : badge('error', link.state), 'number'],
    ['Last error', link => link.lastError || '–', 'wide'],
  ], links))];
}

const SECTIONS = {
  problems: overview => overview.problems.map(problem => problemItem(problem, overview.timeMs)),
  transfers: overview => overview.transfers.map(transferSection),
  ddl: (overview, status) => (status.ddl || []).map(ddlSection),
  ring: overview => [drawRing(overview)],
  members: overview => [memberTable(overview)],
  scrub: ({scrub}) => (scrub.sentence ? [hint(scrub.sentence)] : []),
  backup: ({backup}) => (backup && backup.sentence ? [hint(`${backup.sentence} ${backup.detail}`)] : []),
  conflicts: conflictList,
  sessions: sessionList,
  history: ({history}) =>
    [scrolling('History', table('', [['Time', event => clock(event.timeMs), 'word'], ['Event', event => event.text]], history))],
  links: linkList,
};
