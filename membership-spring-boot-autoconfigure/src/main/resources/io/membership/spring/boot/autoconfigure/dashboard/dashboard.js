/*
 * The mesh as one node sees it. The server sends everything once ("state"), and then whatever is different
 * ("change"), several times a second at most. Whatever a member says about itself is text, never markup.
 */
(() => {
	'use strict';

	const WORDS = { 'alive': 'alive', 'suspect': 'suspect', 'dead': 'dead', 'non-decryptable': 'unreadable', 'left': 'left' };
	const STATUSES = Object.keys(WORDS);
	const ROWS = 100;
	const CHANGES = 256;
	const CHANGES_SHOWN = 100;
	const SILENCE = 30000;
	const FRESH = 3000;
	const OWNER_AGAIN = 2000;
	const SHARES_AGAIN = 2000;
	/* Below the page, whether its address ends with a slash or not */
	const HERE = location.pathname.replace(/\/?$/, '/');
	const EVENTS = HERE + 'events';
	const NO_SERVICE = { service: null, version: null, started: null, application: null, actuator: null };

	const collator = new Intl.Collator('en', { numeric: true });
	const members = new Map();
	const groups = new Map();
	const dirty = new Set();
	const view = { words: [], status: null, group: null, sort: 'uri', descending: false, chosen: null, rows: ROWS };
	let changes = [];
	let outlook = null;
	let freshFrom = Infinity;
	let self = '';
	let clockOffset = 0;
	let frameRequested = false;
	let changesDirty = false;
	let allDirty = false;
	let orderDirty = false;
	let tableDue = 0;
	let focusable = null;

	const $ = (id) => document.getElementById(id);

	function element(name, className, text) {
		const result = document.createElement(name);
		if (className) {
			result.className = className;
		}
		if (text !== undefined) {
			result.textContent = text;
		}
		return result;
	}

	function icon(status) {
		const svg = document.createElementNS('http://www.w3.org/2000/svg', 'svg');
		const use = document.createElementNS('http://www.w3.org/2000/svg', 'use');
		svg.setAttribute('class', 'icon');
		svg.setAttribute('aria-hidden', 'true');
		svg.append(use);
		setIcon(svg, status);
		return svg;
	}

	function setIcon(svg, status) {
		setAttribute(svg.firstChild, 'href', '#' + status);
	}

	/** Setting what is there already would cost as much as a change. */
	function setAttribute(node, name, value) {
		if (node.getAttribute(name) !== value) {
			node.setAttribute(name, value);
		}
	}

	function setText(node, text) {
		if (node.textContent !== text) {
			node.textContent = text;
		}
	}

	// What is told

	const now = () => Date.now() + clockOffset;

	function duration(millis) {
		const seconds = Math.max(0, Math.floor(millis / 1000));
		if (seconds < 60) {
			return seconds + ' s';
		}
		if (seconds < 3600) {
			return Math.floor(seconds / 60) + ' min';
		}
		return (seconds < 2 * 86400) ? Math.floor(seconds / 3600) + ' h' : Math.floor(seconds / 86400) + ' days';
	}

	const age = (member) => (member.since === null) ? '' : duration(now() - member.since);
	const lives = (member) => member.status === 'alive' || member.status === 'suspect';
	const answers = (member) => member.rtt !== null && member.uri !== self && lives(member);
	const roundTrip = (member) => !answers(member) ? '' : member.rtt.toFixed(member.rtt < 10 ? 2 : 0) + ' ms';

	const clockTime = (millis) => new Date(millis).toLocaleTimeString('en-GB');
	const serviceOf = (member) => member.service || '';
	const zoneOf = (member) => member.zone || '';
	const runs = (member) => member.started ? duration(now() - member.started) : '';
	const release = (member) => serviceOf(member) + (member.version ? ' ' + member.version : '');

	function headline(change) {
		if (change.to === null) {
			return 'was removed';
		}
		if (change.from === null) {
			return (change.to === 'alive') ? 'appeared' : 'appeared as ' + WORDS[change.to];
		}
		if (change.evidence.restarted) {
			return 'restarted';
		}
		if (change.to === 'alive') {
			return (change.from === 'suspect') ? 'is no longer suspect' : 'is back';
		}
		return (change.to === 'left') ? 'left' : (change.to === 'suspect') ? 'is suspected' : 'is ' + WORDS[change.to];
	}

	function listed(uris, refused) {
		const shown = uris.slice(0, 4).map((uri) => ((uri === self) ? 'this node' : uri) + (refused.includes(uri) ? ' (refused)' : ''));
		const more = uris.length - shown.length;
		return shown.join(', ') + ((more > 0) ? ' and ' + more + ' more' : '');
	}

	function because({ evidence, uri }) {
		const teller = (evidence.reporter === null) ? 'Somebody' : (evidence.reporter === self) ? 'This node' : evidence.reporter;
		const helpers = (evidence.helpers === 0) ? ', and there was nobody to ask for help'
			: (evidence.helpers === 1) ? ', nor to 1 helper' : ', nor to ' + evidence.helpers + ' helpers';
		switch (evidence.cause) {
			case 'started':
				return 'This node started.';
			case 'requested':
				return 'The application asked for it.';
			case 'probe-failed':
				return 'It did not answer this node' + helpers + '.';
			case 'refused':
				return 'It did not answer this node' + helpers + '. Nothing listens at its address.';
			case 'suspicion-timed-out':
				return 'It did not contradict the suspicion' + within(evidence) + '.' + accused(evidence);
			case 'unreadable-datagram':
				return 'Its datagrams cannot be read: another key, or none.';
			case 'rumor':
				return ((evidence.reporter === uri) ? 'It says so itself.' : teller + ' passed on the news.') + accused(evidence);
			case 'sync':
				return ((evidence.reporter === uri) ? 'It says so itself.' : teller + ' has it in its view.') + accused(evidence);
			case 'leave':
				return (evidence.reporter === null || evidence.reporter === uri) ? 'It said goodbye.' : teller + ' says so.';
			case 'refuted':
				return 'This node contradicted what ' + (evidence.reporter || 'somebody') + ' said.';
			case 'refutation':
				return ((evidence.suspected === null) ? 'It is back; ' : 'It contradicted the suspicion' + within(evidence) + '; ') + teller + ' brought the news.' + accused(evidence);
			case 'not-allowed':
				return 'It is not one of the allowed members.';
			case 'displaced':
				return 'It was gone, and made room for another member.';
			case 'forgotten':
				return 'It has been gone for long.';
			default:
				return evidence.summary;
		}
	}

	function within(evidence) {
		return (evidence.suspected === null) ? '' : ' within ' + (evidence.suspected / 1000).toFixed(1) + ' s';
	}

	/** The host of a process that is gone refuses; a process that hangs is only silent. */
	function accused({ accusers, refused }) {
		return ((accusers.length > 0) ? ' Probed in vain by ' + listed(accusers, refused) + '.' : '')
			+ ((refused.length > 0) ? ' Nothing listened at its address.' : '');
	}

	// News

	function replaceAll(state) {
		members.forEach(forget);
		changes = [];
		outlook = null;
		freshFrom = Infinity;
		allDirty = true;
		apply(state);
		followExclusive();
		followShares();
		freshFrom = (changes.length > 0) ? changes[0].id + 1 : 0;
	}

	function apply(news) {
		self = news.self;
		clockOffset = news.now - Date.now();
		for (const member of news.members) {
			const known = members.get(member.uri);
			orderDirty = orderDirty || !known || known.zone !== member.zone || serviceOf(known) !== serviceOf(member);
			members.set(member.uri, Object.assign(known || {}, NO_SERVICE, member));
			dirty.add(member.uri);
		}
		for (const uri of news.removed || []) {
			const known = members.get(uri);
			if (known) {
				forget(known);
			}
		}
		outlook = news.outlook || outlook;
		const last = (changes.length > 0) ? changes[0].id : 0;
		const fresh = news.changes.filter((change) => change.id > last).reverse();
		if (fresh.length > 0) {
			changes = fresh.concat(changes).slice(0, CHANGES);
			changesDirty = true;
			announceSoon();
		}
		requestFrame();
	}

	function forget(member) {
		members.delete(member.uri);
		orderDirty = true;
		dirty.delete(member.uri);
		if (member.tile) {
			member.tile.remove();
		}
		if (member.row) {
			member.row.remove();
		}
		if (member.uri === view.chosen) {
			view.chosen = null;
			changesDirty = true;
		}
		requestFrame();
	}

	// Drawing: once per frame at most, and only what is different

	function requestFrame() {
		if (!frameRequested) {
			frameRequested = true;
			requestAnimationFrame(draw);
		}
	}

	function userChangedView() {
		allDirty = true;
		orderDirty = true;
		changesDirty = true;
		tableDue = 0;
		requestFrame();
	}

	function draw() {
		frameRequested = false;
		const list = Array.from(members.values());
		const by = grouping();
		allDirty = allDirty || by !== groupedBy;
		groupedBy = by;
		const some = allDirty ? list : Array.from(dirty, (uri) => members.get(uri)).filter(Boolean);
		allDirty = false;
		dirty.clear();
		some.forEach(drawTile);
		drawMesh(list);
		some.filter((member) => member.row && member.row.isConnected).forEach(drawRow);
		if (orderDirty || isOrderOfChanges()) {
			drawTable(list);
		}
		if (changesDirty) {
			changesDirty = false;
			drawChanges();
		}
		drawChosen();
		drawOutlook(list);
		drawOwner();
		drawCounts(list);
	}

	function matches(member) {
		return (view.status === null || member.status === view.status) && (view.words.length === 0
			|| hasAllWords([release(member), member.uri, zoneOf(member), WORDS[member.status]].join(' ')));
	}

	function hasAllWords(text) {
		const lower = text.toLowerCase();
		return view.words.every((word) => lower.includes(word));
	}

	/** People think in services, where there are any, unless they said otherwise. */
	function grouping() {
		return view.group || (Array.from(members.values()).some((member) => member.service) ? 'service' : 'zone');
	}

	let groupedBy = 'zone';
	const groupOf = (member) => (groupedBy === 'service') ? serviceOf(member) : zoneOf(member);

	function drawTile(member) {
		if (!member.tile) {
			const tile = element('button', 'tile');
			tile.type = 'button';
			tile.tabIndex = -1;
			tile.append(icon(member.status), element('span', 'name'), element('span', 'detail'));
			tile.member = member;
			member.tile = tile;
		}
		const tile = member.tile;
		const group = groupBox(groupOf(member));
		if (tile.parentNode !== group.tiles) {
			group.tiles.insertBefore(tile, successor(group.tiles.children, member.uri));
		}
		const text = [member.uri, WORDS[member.status], release(member), member.zone && 'zone ' + member.zone,
			member.uri === self && 'this node']
			.filter(Boolean).join(', ');
		setAttribute(tile, 'data-status', member.status);
		setAttribute(tile, 'title', text);
		setAttribute(tile, 'aria-label', text);
		setAttribute(tile, 'aria-pressed', String(member.uri === view.chosen));
		tile.classList.toggle('other', !matches(member));
		tile.classList.toggle('chosen', member.uri === view.chosen);
		setIcon(tile.firstChild, member.status);
		setText(tile.children[1], [groupedBy !== 'service' && member.service, member.uri].filter(Boolean).join(' '));
		setText(tile.lastChild, [member.version,
			(member.uri === self) ? 'this node' : WORDS[member.status],
			member.status === 'alive' && roundTrip(member)].filter(Boolean).join(' · '));
	}

	/** Finds the tile before which one with a URI belongs. */
	function successor(tiles, uri) {
		let low = 0;
		let high = tiles.length;
		while (low < high) {
			const middle = (low + high) >> 1;
			if (collator.compare(tiles[middle].member.uri, uri) < 0) {
				low = middle + 1;
			}
			else {
				high = middle;
			}
		}
		return tiles[low] || null;
	}

	function groupBox(name) {
		if (!groups.has(name)) {
			const box = element('div', 'group');
			const title = element('h3');
			const tiles = element('div', 'tiles');
			const only = element('button', '', name || 'no ' + groupedBy);
			only.type = 'button';
			only.title = 'Show only these';
			only.addEventListener('click', () => fillSearch(name));
			title.append(only, element('span'));
			box.append(title, tiles);
			const next = Array.from(groups.keys()).filter((other) => isBefore(name, other)).sort(collator.compare)[0];
			$('groups').insertBefore(box, (next !== undefined) ? groups.get(next).box : null);
			groups.set(name, { box, title, tiles });
		}
		return groups.get(name);
	}

	/** Members without a name for their group come last. */
	const isBefore = (group, other) => group !== '' && (other === '' || collator.compare(group, other) < 0);

	function drawMesh(list) {
		const count = list.length;
		$('groups').dataset.size = (count <= 12) ? 'large' : (count <= 60) ? 'medium' : 'small';
		setAttribute($('groups'), 'data-by', groupedBy);
		if ($('group').value !== groupedBy) {
			$('group').value = groupedBy;
		}
		const sums = new Map();
		for (const member of list) {
			const sum = sums.get(groupOf(member)) || { all: 0, alive: 0, versions: new Map() };
			// Who said goodbye is not missing
			sum.all += (member.status === 'left') ? 0 : 1;
			sum.alive += (member.status === 'alive') ? 1 : 0;
			if (member.version && member.status === 'alive') {
				sum.versions.set(member.version, (sum.versions.get(member.version) || 0) + 1);
			}
			sums.set(groupOf(member), sum);
		}
		groups.forEach((group, name) => {
			const sum = sums.get(name);
			if (!sum) {
				group.box.remove();
				groups.delete(name);
				return;
			}
			group.title.hidden = name === '' && sums.size === 1;
			setText(group.title.lastChild, summary(sum));
		});
		$('alone').hidden = count > 1;
		if (count <= 1) {
			$('alone').textContent = 'No other member is known yet. Start another node with membership.seeds=' + self;
		}
		if (!focusable || !focusable.isConnected) {
			setFocusable(document.querySelector('.tile'));
		}
	}

	/** Several versions of one service are a deployment, or one that was forgotten. */
	function summary(sum) {
		const alive = (sum.all === 0) ? 'all left' : (sum.alive === sum.all) ? sum.all + ' alive' : sum.alive + ' of ' + sum.all + ' alive';
		const versions = Array.from(sum.versions.keys()).sort(collator.compare);
		const told = (versions.length === 1) ? versions : versions.map((version) => sum.versions.get(version) + ' × ' + version);
		const more = told.length - 3;
		return (groupedBy !== 'service' || told.length === 0) ? alive
			: alive + ' · ' + told.slice(-3).join(', ') + ((more > 0) ? ' and ' + more + ' older' : '');
	}

	function setFocusable(tile) {
		if (focusable) {
			focusable.tabIndex = -1;
		}
		focusable = tile;
		if (tile) {
			tile.tabIndex = 0;
		}
	}

	function drawRow(member) {
		if (!member.row) {
			const row = element('tr');
			const status = element('td', 'status');
			const uri = element('td', 'uri');
			const choose = element('button', '', member.uri);
			choose.type = 'button';
			uri.append(choose, element('span', 'me'));
			status.append(icon(member.status), element('span', 'status-name'));
			row.append(status, element('td', 'service'), uri, element('td', 'zone-name'), element('td', 'number runs'),
				element('td', 'number age'), element('td', 'number rtt'));
			row.member = member;
			member.row = row;
		}
		const [status, service, uri, zone, , , rtt] = member.row.children;
		setAttribute(status, 'data-status', member.status);
		setAttribute(status, 'title', WORDS[member.status]);
		setIcon(status.firstChild, member.status);
		setText(status.lastChild, WORDS[member.status]);
		setText(service, release(member));
		setAttribute(service, 'title', release(member));
		setText(uri.lastChild, (member.uri === self) ? 'this node' : '');
		setText(zone, zoneOf(member));
		setAttribute(zone, 'title', zoneOf(member));
		drawTimes(member);
		setText(rtt, roundTrip(member));
		setAttribute(uri.firstChild, 'aria-pressed', String(member.uri === view.chosen));
		member.row.classList.toggle('chosen', member.uri === view.chosen);
	}

	function drawTimes(member) {
		setText(member.row.children[4], lives(member) ? runs(member) : '');
		setText(member.row.children[5], age(member));
	}

	const keys = {
		uri: (member) => member.uri,
		service: release,
		zone: zoneOf,
		status: (member) => -STATUSES.indexOf(member.status),
		started: (member) => member.started ? -member.started : Infinity,
		since: (member) => (member.since === null) ? Infinity : -member.since,
		rtt: (member) => answers(member) ? member.rtt : Infinity
	};

	function inOrder(one, other) {
		const key = keys[view.sort];
		const left = key(one);
		const right = key(other);
		const order = (typeof left === 'string') ? collator.compare(left, right) : (left === right) ? 0 : (left < right) ? -1 : 1;
		return (view.descending ? -order : order) || collator.compare(one.uri, other.uri);
	}

	/** Tells whether a change of a status can move a member within the table, or out of it. */
	const isOrderOfChanges = () => view.words.length > 0 || view.status !== null
		|| !['uri', 'zone', 'service'].includes(view.sort);

	function drawTable(list) {
		const wait = tableDue - performance.now();
		if (wait > 0) {
			setTimeout(requestFrame, wait);
			return;
		}
		orderDirty = false;
		tableDue = (list.length > 2000) ? performance.now() + 1000 : 0;
		const matching = list.filter(matches).sort(inOrder);
		const shown = matching.slice(0, view.rows);
		shown.filter((member) => !member.row || !member.row.isConnected).forEach(drawRow);
		arrange($('rows'), shown.map((member) => member.row));
		setText($('shown'), (matching.length === list.length) ? String(list.length) : matching.length + ' of ' + list.length);
		$('nobody').hidden = matching.length > 0 || list.length === 0;
		$('more').hidden = matching.length <= shown.length;
		setText($('show-more'), 'Show all ' + matching.length);
	}

	/** Makes these the children of a node, and moves no more of them than it has to. */
	function arrange(parent, nodes) {
		const wanted = new Set(nodes);
		Array.from(parent.children).filter((child) => !wanted.has(child)).forEach((child) => child.remove());
		let next = parent.firstChild;
		for (const node of nodes) {
			if (node === next) {
				next = next.nextSibling;
			}
			else {
				parent.insertBefore(node, next);
			}
		}
	}

	function drawChanges() {
		const shown = changes.filter(isShown).slice(0, CHANGES_SHOWN);
		shown.forEach((change) => change.item = change.item || changeItem(change));
		arrange($('changes'), withDays(shown));
		$('quiet').hidden = shown.length > 0;
		setText($('quiet'), (changes.length > 0) ? 'Nothing of this has happened lately.' : 'Nothing has happened yet.');
		setText($('timeline-of'), (shown.length > 0) ? 'the last ' + shown.length : '');
	}

	const days = new Map();

	/** Puts each day before its changes. */
	function withDays(shown) {
		const items = [];
		let last = '';
		for (const change of shown) {
			const day = new Date(change.at).toLocaleDateString('en-GB', { weekday: 'long', day: 'numeric', month: 'long', year: 'numeric' });
			if (day !== last) {
				days.set(day, days.get(day) || element('li', 'day', day));
				items.push(days.get(day));
				last = day;
			}
			items.push(change.item);
		}
		return items;
	}

	function isShown(change) {
		return (view.chosen === null || change.uri === view.chosen)
			&& (view.status === null || change.to === view.status)
			&& (view.words.length === 0 || hasAllWords(change.uri + ' ' + (change.service || ''))
				|| (members.has(change.uri) && matches(members.get(change.uri))));
	}

	function changeItem(change) {
		const item = element('li', (change.id >= freshFrom) ? 'change fresh' : 'change');
		const what = element('span');
		const at = new Date(change.at);
		const time = element('time', '', clockTime(at));
		time.dateTime = at.toISOString();
		time.title = at.toLocaleString();
		what.append(...named(change.uri, change.service), ' ' + headline(change));
		const why = element('span', 'why', because(change));
		why.title = change.evidence.summary;
		item.append(icon(change.to || 'removed'), what, time, why);
		item.dataset.status = change.to || 'removed';
		setTimeout(() => item.classList.remove('fresh'), FRESH);
		return item;
	}

	/** Names a member as people know it: its service first, if there is one. */
	function named(uri, service) {
		return service ? [element('b', '', service), ' ', element('span', 'address', uri)] : [element('b', 'address', uri)];
	}

	function drawChosen() {
		const member = members.get(view.chosen);
		const box = $('selected');
		box.hidden = !member;
		if (!member) {
			delete box.dataset.shown;
			setText($('details'), '');
			return;
		}
		if (box.children.length === 0) {
			box.append(element('b'), element('span'), element('div', 'links'), element('div', 'differences'));
			box.lastChild.setAttribute('role', 'status');
			box.children[2].append(link('Application'), link('Actuator'),
				button('What does it see differently?', () => compare(view.chosen)), button('Show all members', () => choose(null)));
		}
		const [name, facts, links, differences] = box.children;
		setText(name, [serviceOf(member), member.uri].filter(Boolean).join(' '));
		setText(facts, [WORDS[member.status] + (member.since === null ? '' : ' for ' + age(member)),
			member.version && 'version ' + member.version, member.zone && 'zone ' + member.zone,
			member.started && 'process since ' + new Date(member.started).toLocaleString('en-GB', { dateStyle: 'medium', timeStyle: 'short' }),
			answers(member) && 'round trip ' + roundTrip(member), 'incarnation ' + member.incarnation,
			member.via && 'answers only through ' + member.via].filter(Boolean).join(' · '));
		[member.application, member.actuator].forEach((url, index) => {
			links.children[index].hidden = !url;
			if (url) {
				setAttribute(links.children[index], 'href', url);
			}
		});
		links.children[2].hidden = member.uri === self || member.status !== 'alive';
		// Said once, and not each time that it is older
		const shown = member.uri + ' ' + member.status;
		if (box.dataset.shown !== shown) {
			box.dataset.shown = shown;
			differences.replaceChildren();
			setText($('details'), name.textContent + ': ' + facts.textContent);
		}
	}

	function link(text) {
		const result = element('a', '', text);
		result.target = '_blank';
		result.rel = 'noopener noreferrer';
		return result;
	}

	function button(text, onClick) {
		const result = element('button', '', text);
		result.type = 'button';
		result.addEventListener('click', onClick);
		return result;
	}

	// How far all this can be trusted

	const notes = new Map();

	function drawOutlook(list) {
		const lines = [];
		const note = (id, symbol, ...parts) => lines.push(noteItem(id, symbol, parts));
		if (outlook) {
			if (outlook.unanswered !== null) {
				note('alone', 'notice', 'Nobody has answered this node for ' + duration(outlook.unanswered) + '. It is cut off, or all others are gone.');
			}
			if (outlook.duplicate) {
				note('duplicate', 'notice', 'Another process uses the address of this node.');
			}
			if (outlook.tcp.length > 0) {
				note('tcp', 'notice', 'This node uses TCP instead of UDP to reach', ...few(outlook.tcp));
			}
			const all = outlook.agreeing + outlook.differing.length;
			if (outlook.differing.length > 0) {
				note('differing', 'notice', outlook.differing.length + ' of ' + all + ' others see the mesh differently:', ...few(outlook.differing));
			}
			else if (all > 0) {
				note('agreeing', 'same', (all === 1) ? 'The other member sees the mesh as this node does.' : 'All ' + all + ' others that compare views see the mesh as this node does.');
			}
		}
		const indirect = list.filter((member) => member.via && member.status === 'alive');
		indirect.slice(0, 5).forEach((member) =>
			note('via ' + member.uri, 'notice', 'This node reaches', member.uri, 'only through', member.via));
		if (indirect.length > 5) {
			note('indirect', 'notice', 'It reaches ' + (indirect.length - 5) + ' more only through others.');
		}
		const strangers = outlook ? outlook.strangers : [];
		strangers.slice(0, 5).forEach((stranger) => note('stranger ' + stranger.uri, 'non-decryptable', knocks(stranger)));
		if (strangers.length > 5) {
			note('strangers', 'non-decryptable', strangers.length - 5 + ' more try that.');
		}
		arrange($('outlook'), lines);
	}

	function few(uris) {
		return (uris.length > 5) ? [...uris.slice(0, 5), 'and ' + (uris.length - 5) + ' more.'] : uris;
	}

	function knocks(stranger) {
		const why = (stranger.reason !== 'other-cluster') ? 'with another key'
			: 'from another mesh' + (stranger.mesh === null ? '' : ", '" + stranger.mesh + "'");
		return stranger.uri + ' tries to reach this node ' + why + ', last on ' + new Date(stranger.last).toLocaleString('en-GB', { dateStyle: 'medium', timeStyle: 'medium' }) + '.';
	}

	/** Returns a line, the same as before if it says the same. Members in it can be chosen. */
	function noteItem(id, symbol, parts) {
		const text = parts.join(' ');
		let item = notes.get(id);
		if (!item || item.text !== text) {
			item = element('li');
			item.text = text;
			item.dataset.status = symbol;
			const line = element('span');
			parts.forEach((part) => line.append(members.has(part) ? memberButton(id, part) : part, ' '));
			item.append(icon(symbol), line);
			notes.set(id, item);
		}
		return item;
	}

	function memberButton(id, uri) {
		return button([serviceOf(members.get(uri)), uri].filter(Boolean).join(' '), () => {
			if (view.chosen !== uri) {
				choose(uri);
			}
			if (id === 'differing') {
				drawChosen();
				compare(uri);
			}
		});
	}

	async function ask(path, parameters) {
		const response = await fetch(HERE + path + '?' + new URLSearchParams(parameters), ASKING);
		if (!response.ok) {
			throw new Error(String(response.status));
		}
		return response.json();
	}

	async function compare(uri) {
		const box = $('selected').lastChild;
		box.textContent = 'Asking …';
		const lines = await ask('differences', { member: uri }).then(differences, () => ['This node cannot be asked.']);
		if (view.chosen === uri) {
			box.replaceChildren(...lines.map((line) => element('p', '', line)));
		}
	}

	function differences(answer) {
		if (!answer.answered) {
			return ['It does not tell. Maybe it does not answer, or does not compare views.'];
		}
		if (answer.count === 0) {
			return ['It sees the mesh as this node does.'];
		}
		const shown = answer.differences.slice(0, 20).map((one) => {
			const name = (one.uri === self) ? 'this node' : [members.has(one.uri) && serviceOf(members.get(one.uri)), one.uri].filter(Boolean).join(' ');
			const known = (status) => (status === null) ? 'unknown or gone' : WORDS[status];
			return name + ': ' + ((one.here !== one.there) ? known(one.here) + ' here, ' + known(one.there) + ' there'
				: (one.incarnationHere !== one.incarnationThere) ? 'incarnation ' + one.incarnationHere + ' here, ' + one.incarnationThere + ' there'
				: 'another payload');
		});
		const more = answer.count - shown.length;
		return shown.concat((more > 0) ? more + ' more.' : [], 'Both have just told each other, so this may be over already.');
	}

	let sharesDue = 0;

	/** Shares change with time alone. A node that takes turns is asked only once. */
	async function followShares() {
		const service = $('called').value;
		const isWatched = !document.hidden && $('connection').dataset.state === 'live';
		const answer = isWatched ? await ask('call-shares', { service }).catch(() => null) : null;
		if (answer && service === $('called').value) {
			drawShares(answer);
		}
		clearTimeout(sharesDue);
		if (!answer || answer.services) {
			sharesDue = setTimeout(followShares, SHARES_AGAIN);
		}
	}

	function drawShares({ services = [], service, instances = [] }) {
		const options = Array.from($('called').options);
		$('calls').hidden = services.length === 0;
		arrange($('called'), services.map((name) => options.find((option) => option.value === name) || new Option(name, name, false, name === service)));
		const items = (instances.length > 0) ? instances.map(shareItem) : [element('li', '', 'No instance can be called.')];
		arrange($('shares'), items.map((item, i) => item.isEqualNode($('shares').children[i]) ? $('shares').children[i] : item));
	}

	function shareItem({ instance, calls, keys, reason }) {
		const percent = (part) => (100 * part).toFixed(1) + ' %';
		const bar = element('progress');
		bar.value = calls;
		bar.setAttribute('aria-hidden', 'true');
		const item = element('li');
		item.append(element('b', '', percent(calls)), bar, element('span', '', instance),
			element('small', '', reason + ((keys === null) ? '' : '; ' + percent(keys) + ' of the keys')));
		return item;
	}

	/** What the fields ask, once it was looked up, with the latest answer. */
	let exclusiveAgain;
	let question = null;

	function lookUp() {
		const work = $('work').value.trim();
		if (work === '') {
			$('work').focus();
			return;
		}
		question = { parameters: { work, key: $('key').value.trim() }, answer: null };
		followOwner(question);
	}

	/** Work also changes hands without any news of a member. */
	async function followOwner(asked) {
		if (asked !== question) {
			return;
		}
		if (!document.hidden) {
			asked.answer = await ask('owner', asked.parameters).catch(() => ({ failed: true }));
			drawOwner();
		}
		setTimeout(followOwner, OWNER_AGAIN, asked);
	}

	/** The database decides, so no news of the mesh tell of it. Where there is none, it is seldom asked for. */
	async function followExclusive() {
		clearTimeout(exclusiveAgain);
		if (!document.hidden && !isSignedOut()) {
			await ask('exclusive', {}).then(drawExclusive, () => $('works').replaceChildren(element('li', '', 'This node cannot be asked.')));
		}
		clearTimeout(exclusiveAgain);
		exclusiveAgain = setTimeout(followExclusive, $('exclusive').hidden ? 60000 : OWNER_AGAIN);
	}

	function drawExclusive({ works }) {
		$('exclusive').hidden = works.length === 0;
		patch($('works'), works.map(workItem));
	}

	/** Replaces only the elements that differ, so that a frequent job does not clear a selection or move a screen reader elsewhere. */
	function patch(parent, nodes) {
		arrange(parent, nodes.map((node, i) => {
			const old = parent.children[i];
			const isContainer = node.children.length > 0 && node.children.length === node.childNodes.length;
			if (old && isContainer && old.children.length === old.childNodes.length && old.cloneNode().isEqualNode(node.cloneNode())) {
				patch(old, Array.from(node.children));
				return old;
			}
			return node.isEqualNode(old) ? old : node;
		}));
	}

	const dateTime = (millis) => new Date(millis).toLocaleString('en-GB');

	function workItem({ work, holder, epoch, since, reason, next, waiting, jobs }) {
		const why = { new: 'first holder', released: 'handed over' }[reason] || 'former holder: ' + reason;
		const lock = element('div', 'lock');
		lock.append(element('b', '', work + ': ' + (holder || 'no holder')),
			element('span', '', (epoch > 0) ? `epoch ${epoch} since ${dateTime(since)} (${why})` : ''),
			element('span', '', next ? `next is ${next}: ${waiting}` : waiting));
		const item = element('li');
		item.append(lock);
		if (jobs.length > 0) {
			const list = element('ul', 'jobs');
			list.setAttribute('aria-label', 'Jobs of ' + work);
			list.append(...jobs.map(jobItem));
			item.append(list);
		}
		return item;
	}

	function jobItem({ name, schedule, due, overdue, interrupted, requested, lastRun }) {
		const title = element('div');
		title.append(element('span', 'job-name', name), ...[
			overdue && jobMark('overdue', 'suspect', 'Overdue'),
			interrupted && jobMark('interrupted', 'dead', 'Interrupted'),
			lastRun?.outcome === 'failed' && jobMark('failed', 'notice', 'Failed'),
			requested && jobMark('requested', 'left', 'Run requested')
		].filter(Boolean), element('small', '', schedule || 'called by the application'));
		const next = element('div');
		if (schedule) {
			next.append(element('span', '', (due === null) ? 'Next run: unknown' : (overdue ? 'Due since ' : 'Next run: ') + dateTime(due)));
		}
		const item = element('li');
		item.append(title, lastRunCell(lastRun, interrupted), next);
		return item;
	}

	/** Each mark has a word and a shape, so that it does not depend on color. */
	function jobMark(kind, symbol, text) {
		const mark = element('strong', 'mark ' + kind);
		mark.append(icon(symbol), text);
		return mark;
	}

	function lastRunCell(run, isAbandoned) {
		const cell = element('div');
		if (!run) {
			cell.append(element('span', '', 'No run recorded'));
			return cell;
		}
		const outcome = (run.outcome === 'running') ? 'Running since ' + dateTime(run.start)
			: `Last run: ${run.outcome} ${dateTime(run.end ?? run.start)}`;
		const details = [`attempt ${run.attempt} on ${run.holder}`, run.reason, isAbandoned && 'will not be repeated'];
		cell.append(element('span', '', outcome), element('small', '', details.filter(Boolean).join('; ')));
		return cell;
	}

	function forgetQuestion() {
		question = null;
		drawOwner();
	}

	function drawOwner() {
		setText($('owner'), (question && question.answer) ? ownerOf(question.answer) : '');
	}

	function ownerOf({ owner, failed }) {
		if (failed) {
			return 'This node cannot be asked.';
		}
		const member = members.get(owner);
		return (member && lives(member)) ? [serviceOf(member), owner, owner === self && '(this node)'].filter(Boolean).join(' ')
			: 'Nobody now. Nobody takes part, or it changes hands.';
	}

	function drawCounts(list) {
		const counts = {};
		list.forEach((member) => counts[member.status] = (counts[member.status] || 0) + 1);
		for (const button of $('counts').children) {
			const count = counts[button.dataset.status] || 0;
			setText(button.children[1], String(count));
			button.classList.toggle('none', count === 0);
			button.setAttribute('aria-pressed', String(view.status === button.dataset.status));
		}
		setText($('self'), self);
		alive = (counts.alive || 0) + '/' + (list.length - (counts.left || 0)) + ' alive';
		drawTitle();
	}

	let alive = '';

	/** Whoever sees only the tab must not take old news for new ones. */
	function drawTitle() {
		const old = ($('connection').dataset.state === 'lost' && heardAt > 0) ? 'old since ' + clockTime(heardAt) : '';
		const title = [old, alive, 'Membership'].filter(Boolean).join(' · ');
		if (document.title !== title) {
			document.title = title;
		}
	}

	let announcement = 0;

	/** For screen readers, which shall not be flooded. */
	function announceSoon() {
		if (announcement === 0) {
			announcement = setTimeout(() => {
				announcement = 0;
				const last = changes.slice(0, 1).filter((change) => change.id >= freshFrom)
					.map((change) => [change.service, change.uri, headline(change)].filter(Boolean).join(' '));
				setText($('announcement'), last.concat(Array.from($('counts').children, (button) => button.textContent)).join(', '));
			}, 5000);
		}
	}

	// What the user does

	/** The focus must not vanish with the details. */
	function leaveDetails() {
		const member = members.get(view.chosen);
		if (member && $('selected').contains(document.activeElement)) {
			setFocusable(member.tile);
			member.tile.focus();
		}
	}

	function choose(uri) {
		leaveDetails();
		const before = members.get(view.chosen);
		view.chosen = (uri === view.chosen) ? null : uri;
		[before, members.get(view.chosen)].filter(Boolean).forEach((member) => dirty.add(member.uri));
		changesDirty = true;
		requestFrame();
		if (view.chosen !== null) {
			// In a narrow window it is somewhere else
			requestAnimationFrame(() => $('selected').scrollIntoView({ block: 'nearest' }));
		}
	}

	function sortBy(key) {
		view.descending = key === view.sort && !view.descending;
		view.sort = key;
		document.querySelectorAll('th').forEach((header) => {
			const sorted = header.firstElementChild.dataset.sort === key;
			if (sorted) {
				header.setAttribute('aria-sort', view.descending ? 'descending' : 'ascending');
			}
			else {
				header.removeAttribute('aria-sort');
			}
		});
		orderDirty = true;
		tableDue = 0;
		requestFrame();
	}

	function searchFor(text) {
		view.words = text.toLowerCase().split(/\s+/).filter(Boolean);
		userChangedView();
	}

	function fillSearch(text) {
		$('search').value = text;
		searchFor(text);
	}

	function showAll() {
		leaveDetails();
		view.status = null;
		view.chosen = null;
		fillSearch('');
	}

	function moveFocus(event) {
		const tile = event.target.closest('.tile');
		const tiles = Array.from(document.querySelectorAll('.tile'));
		const next = tile && neighbour(event.key, tiles, tiles.indexOf(tile));
		if (next) {
			event.preventDefault();
			setFocusable(next);
			next.focus();
		}
	}

	function neighbour(key, tiles, index) {
		switch (key) {
			case 'ArrowRight':
				return tiles[index + 1];
			case 'ArrowLeft':
				return tiles[index - 1];
			case 'Home':
				return tiles[0];
			case 'End':
				return tiles[tiles.length - 1];
			case 'ArrowDown':
				return nearest(tiles[index], tiles.slice(index + 1), 1);
			case 'ArrowUp':
				return nearest(tiles[index], tiles.slice(0, index).reverse(), -1);
			default:
				return null;
		}
	}

	/** Finds the tile of the next row that is the nearest one. */
	function nearest(tile, others, direction) {
		const from = tile.getBoundingClientRect();
		const boxes = others.map((other) => ({ other, box: other.getBoundingClientRect() }))
			.filter(({ box }) => direction * (box.top - from.top) > from.height / 2);
		const rows = boxes.map(({ box }) => direction * box.top);
		const row = Math.min(...rows);
		const inRow = boxes.filter(({ box }) => Math.abs(direction * box.top - row) < from.height / 2);
		inRow.sort((one, other) => Math.abs(one.box.left - from.left) - Math.abs(other.box.left - from.left));
		return (inRow.length > 0) ? inRow[0].other : null;
	}

	function onKey(event) {
		const inField = event.target.tagName === 'INPUT';
		const typing = inField && (event.target !== $('search') || event.target.value !== '');
		if (event.key === '/' && !typing && !event.ctrlKey && !event.metaKey && !event.altKey) {
			event.preventDefault();
			$('search').focus();
			$('search').select();
		}
		else if (event.key === 'Escape') {
			showAll();
			if (inField) {
				event.target.blur();
			}
		}
	}

	function listen() {
		for (const status of STATUSES) {
			const button = element('button');
			button.type = 'button';
			button.dataset.status = status;
			button.append(icon(status), element('b', '', '–'), ' ', element('span', '', WORDS[status]));
			button.addEventListener('click', () => {
				view.status = (view.status === status) ? null : status;
				userChangedView();
			});
			$('counts').append(button);
		}
		document.querySelectorAll('[data-sort]').forEach((button) =>
			button.addEventListener('click', () => sortBy(button.dataset.sort)));
		$('search').addEventListener('input', (event) => searchFor(event.target.value));
		$('called').addEventListener('change', followShares);
		$('reset').addEventListener('click', showAll);
		$('show-more').addEventListener('click', () => {
			view.rows = Infinity;
			orderDirty = true;
			requestFrame();
		});
		$('groups').addEventListener('click', (event) => {
			const tile = event.target.closest('.tile');
			if (tile) {
				setFocusable(tile);
				choose(tile.member.uri);
			}
		});
		$('groups').addEventListener('keydown', moveFocus);
		$('rows').addEventListener('click', (event) => {
			const button = event.target.closest('button');
			if (button) {
				choose(button.closest('tr').member.uri);
			}
		});
		document.addEventListener('keydown', onKey);
		$('ask').addEventListener('click', lookUp);
		[$('work'), $('key')].forEach((input) => input.addEventListener('input', forgetQuestion));
		[$('work'), $('key')].forEach((input) => input.addEventListener('keydown', (event) => {
			if (event.key === 'Enter') {
				lookUp();
			}
		}));
		view.group = recall('group');
		$('group').addEventListener('change', (event) => {
			view.group = event.target.value;
			remember('group', view.group);
			userChangedView();
		});
		$('theme').value = theme();
		$('theme').addEventListener('change', (event) => {
			remember('theme', event.target.value);
			applyTheme();
		});
		setInterval(() => {
			for (const row of $('rows').children) {
				drawTimes(row.member);
			}
			drawChosen();
		}, 5000);
	}

	// What the user chose

	const remembered = {};

	function recall(name) {
		try {
			return remembered[name] || localStorage.getItem('membership.' + name);
		}
		catch (forbidden) {
			return null;
		}
	}

	function remember(name, value) {
		remembered[name] = value;
		try {
			localStorage.setItem('membership.' + name, value);
		}
		catch (forbidden) {
			// It lasts as long as the page then
		}
	}

	const darkSystem = matchMedia('(prefers-color-scheme: dark)');
	const theme = () => recall('theme') || 'auto';

	function applyTheme() {
		const dark = (theme() === 'auto') ? darkSystem.matches : theme() === 'dark';
		document.documentElement.dataset.theme = dark ? 'dark' : 'light';
	}

	// Connection

	/* A redirect leads to a sign-in, and so does 401, for which no browser shall ask by itself */
	const ASKING = { redirect: 'manual', cache: 'no-store', headers: { 'X-Requested-With': 'XMLHttpRequest' } };
	const STOPPED = 'This node has stopped. Waiting for it to come back.';

	let source = null;
	let lastEventId = '';
	let heardAt = 0;
	let triedAt = 0;
	let delay = 0;
	let retry = 0;
	let reason = '';

	function connect() {
		clearTimeout(retry);
		source = new EventSource(EVENTS + (lastEventId ? '?lastEventId=' + encodeURIComponent(lastEventId) : ''));
		triedAt = Date.now();
		source.onopen = heard;
		source.onerror = () => lost('Connection lost, retrying.');
		source.addEventListener('beat', heard);
		source.addEventListener('end', () => lost(STOPPED));
		source.addEventListener('state', (event) => told(event, replaceAll));
		source.addEventListener('change', (event) => told(event, apply));
	}

	function told(event, use) {
		heard();
		lastEventId = event.lastEventId;
		use(JSON.parse(event.data));
	}

	function heard() {
		heardAt = Date.now();
		delay = 0;
		reason = '';
		show('live');
	}

	/** Why a node stopped stays true until it is back, whatever else fails meanwhile. */
	async function lost(why) {
		source.close();
		reason = (reason === STOPPED) ? STOPPED : why;
		show('lost');
		delay = Math.min(5000, delay + 1000);
		retry = setTimeout(connect, delay);
		if (why !== STOPPED) {
			await explain(retry);
		}
	}

	/** An event source does not tell why it failed. */
	async function explain(attempt) {
		const answer = await fetch(EVENTS, { ...ASKING, method: 'HEAD' }).catch(() => null);
		if (answer === null || attempt !== retry) {
			return;
		}
		const isPage = answer.ok && !(answer.headers.get('Content-Type') || '').startsWith('text/event-stream');
		if (answer.type === 'opaqueredirect' || answer.status === 401 || answer.status === 403 || isPage) {
			reason = 'Your session has ended.';
			clearTimeout(retry);
			retry = setTimeout(connectIfSignedIn, 15000);
			show('lost');
		}
		else if (answer.status === 503 && answer.headers.has('Retry-After')) {
			reason = 'As many pages are open as this node allows. Waiting for one to be closed.';
			show('lost');
		}
	}

	/** A sign-in in another tab is enough. */
	function connectIfSignedIn() {
		if (isSignedOut()) {
			connect();
		}
	}

	const isSignedOut = () => reason.startsWith('Your session');

	function show(state) {
		const changed = $('connection').dataset.state !== state;
		$('connection').dataset.state = state;
		document.body.classList.toggle('stale', state !== 'live');
		$('banner').hidden = state === 'live';
		if (state === 'live') {
			setText($('connection'), 'live');
		}
		else {
			setText($('connection'), (heardAt > 0) ? 'old since ' + clockTime(heardAt) : 'not connected');
			setText($('banner').firstChild, reason + ((heardAt > 0) ? ' What you see is as of ' + clockTime(heardAt) + '.' : ''));
			$('banner').lastChild.hidden = !isSignedOut();
		}
		if (changed) {
			drawTitle();
		}
	}

	/** A connection can be gone without anybody noticing. */
	function watch() {
		if (source.readyState !== EventSource.CLOSED && Date.now() - Math.max(heardAt, triedAt) > SILENCE) {
			lost('Nothing was heard from this node for long, retrying.');
		}
	}

	applyTheme();
	darkSystem.addEventListener('change', applyTheme);
	document.addEventListener('visibilitychange', () => document.hidden || connectIfSignedIn());
	document.addEventListener('DOMContentLoaded', () => {
		listen();
		connect();
		setInterval(watch, 5000);
	});

})();
