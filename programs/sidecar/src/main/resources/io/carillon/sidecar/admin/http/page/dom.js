// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

// Builds and updates the document. Every string becomes a text node or the value of an attribute, so names of users stay text.
/* exported h, svg, patch, table, badge, count, bytes, duration, clock */

function element(node, attributes, children) {
  Object.entries(attributes).forEach(([name, value]) => node.setAttribute(name, value));
  node.append(...children.flat().filter(child => child !== null));
  return node;
}

function h(tag, attributes, ...children) {
  return element(document.createElement(tag), attributes, children);
}

function svg(tag, attributes, ...children) {
  return element(document.createElementNS('http://www.w3.org/2000/svg', tag), attributes, children);
}

// Changes only what differs, so that focus, selected text and scroll positions outlast each second's update.
function patch(parent, wanted) {
  const children = wanted.flat().filter(child => child !== null);
  children.forEach((child, index) => {
    const next = typeof child === 'string' ? document.createTextNode(child) : child;
    const present = parent.childNodes[index];
    if (!present) {
      parent.append(next);
    } else if (present.nodeName !== next.nodeName) {
      present.replaceWith(next);
    } else if (next.nodeType === Node.TEXT_NODE) {
      if (present.data !== next.data) {
        present.data = next.data;
      }
    } else {
      present.getAttributeNames().filter(name => !next.hasAttribute(name)).forEach(name => present.removeAttribute(name));
      next.getAttributeNames().filter(name => present.getAttribute(name) !== next.getAttribute(name))
        .forEach(name => present.setAttribute(name, next.getAttribute(name)));
      patch(present, [...next.childNodes]);
    }
  });
  while (parent.childNodes.length > children.length) {
    parent.lastChild.remove();
  }
}

// Each column is [heading, function from a row to its cell, class]. A table of the class "cards" shows a card for each row on a phone.
function table(kind, columns, rows) {
  return h('table', {class: kind},
    h('thead', {}, h('tr', {}, columns.map(([heading, , style = '']) => h('th', {scope: 'col', class: style}, heading)))),
    h('tbody', {}, rows.map(row => h('tr', {},
      columns.map(([heading, cell, style = '']) => h('td', {'data-label': heading, class: style}, cell(row)))))));
}

function badge(level, text) {
  return h('span', {class: `badge ${level}`}, text);
}

// The sidecar sends -1 for a number that it does not know.
function count(number) {
  return number < 0 ? '–' : Math.round(number).toLocaleString('en-US');
}

function bytes(size) {
  const unit = Math.min(4, size < 1024 ? 0 : Math.floor(Math.log2(size) / 10));
  const value = size / 1024 ** unit;
  return size < 0 ? '–' : `${value.toFixed(unit > 0 && value < 10 ? 1 : 0)} ${['B', 'KiB', 'MiB', 'GiB', 'TiB'][unit]}`;
}

function duration(seconds) {
  if (seconds < 0) {
    return '–';
  }
  if (seconds < 1) {
    return `${(seconds * 1000).toFixed(seconds < 0.01 ? 2 : 0)} ms`;
  }
  const [length, unit] = seconds < 120 ? [1, 's'] : seconds < 7200 ? [60, 'min'] : seconds < 172800 ? [3600, 'h'] : [86400, 'days'];
  return `${Math.round(seconds / length)} ${unit}`;
}

// In the browser's time zone, and with the day unless that is today.
function clock(ms) {
  const time = new Date(ms);
  const day = time.toDateString() === new Date().toDateString() ? '' : `${time.toLocaleDateString('sv')} `;
  return day + time.toLocaleTimeString('en-GB');
}
