// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

// Draws the ring: members, missing members, links, the token and the writer.
/* global svg */
/* exported drawRing */

const RING_RADIUS = 100;

function ringTag(text, y) {
  return svg('g', {class: 'tag'}, svg('rect', {x: -23, y: y - 9, width: 46, height: 18, rx: 9}), svg('text', {y}, text));
}

function ringNode(member, place, radius) {
  const letters = [...member.name];
  const fitting = Math.floor(radius / 4.6);
  const name = letters.length > fitting ? `${letters.slice(0, fitting - 1).join('')}…` : member.name;
  const state = member.state === 'Donor/Desynced' ? 'Desynced' : member.state;
  return svg('g', {class: `${member.level}${member.missing ? ' missing' : ''}`, transform: `translate(${place.x} ${place.y})`},
    svg('title', {}, `${member.name}: ${member.state}`),
    svg('circle', {class: 'node', r: radius}),
    svg('text', {class: 'name', y: radius < 34 ? 0 : -8}, name),
    radius < 34 ? null : svg('text', {class: 'state', y: 10}, member.donor ? 'Donor' : state),
    member.writer ? ringTag('writer', -radius) : null,
    member.token ? ringTag('token', radius) : null);
}

function drawRing({members, links, transfers}) {
  // The nodes shrink as far as is needed for all to fit on the circle.
  const radius = Math.min(42, RING_RADIUS * Math.sin(Math.PI / Math.max(members.length, 2)) * 0.82);
  const places = members.map((member, index) => {
    const angle = 2 * Math.PI * index / members.length;
    return {x: (RING_RADIUS * Math.sin(angle)).toFixed(1), y: (-RING_RADIUS * Math.cos(angle)).toFixed(1)};
  });
  const lines = [];
  members.forEach((one, first) => members.slice(0, first).forEach((other, second) => {
    const between = links.filter(link =>
      link.from === one.name && link.to === other.name || link.from === other.name && link.to === one.name);
    const isUp = between.length > 0 && between.every(link => link.state === 'up');
    if (between.length > 0 || one.missing !== other.missing) {
      lines.push(svg('line', {class: isUp ? 'link' : 'link broken',
        x1: places[first].x, y1: places[first].y, x2: places[second].x, y2: places[second].y}));
    }
  }));
  const told = members.map(member => `${member.name} is ${member.state}${member.token ? ' and has the token' : ''}`).join(', ');
  return svg('svg', {viewBox: `-150 -155 300 ${members.length % 2 && members.length < 5 ? 270 : 310}`, role: 'img', 'aria-label': told},
    svg('circle', {class: 'orbit', r: RING_RADIUS}), lines,
    members.map((member, index) =>
      ringNode({...member, donor: transfers.some(transfer => transfer.donor === member.name)}, places[index], radius)));
}
