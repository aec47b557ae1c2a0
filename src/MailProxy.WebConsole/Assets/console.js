const retryMilliseconds = 2000;

// The base is relative, so that it holds below any path of a reverse proxy. It must not move when a link changes the page's URL.
document.querySelector('base').href = document.baseURI;

document.getElementById('components-reconnect-modal').addEventListener('components-reconnect-state-changed', async event => {
  const state = event.detail.state;
  document.getElementById('page').inert = state !== 'hide';
  if (state === 'hide') {
    return;
  }

  // A node that has restarted rejects the page. A node closes a page's connection when the sign-in has ended, and then redirects to the sign-in page.
  const isLost = ['rejected', 'resume-failed', 'failed'].includes(state);
  do {
    const answer = await fetch('_blazor/initializers', { redirect: 'manual', cache: 'no-store' }).catch(() => null);
    if (answer?.type === 'opaqueredirect' || (isLost && answer?.ok)) {
      location.reload();
      return;
    }

    await new Promise(later => setTimeout(later, retryMilliseconds));
  } while (isLost);
});

// Blazor would take this link for a navigation, and leave the focus where it is.
document.addEventListener('click', event => {
  if (event.target.closest('a.skip')) {
    event.preventDefault();
    event.stopPropagation();
    document.getElementById('main').focus();
  }
}, { capture: true });

window.mailproxy = {
  // For a new page. Whoever has begun to type keeps the focus.
  focusHeading() {
    const focused = document.activeElement;
    if (!focused.matches('main input, main select') && !(focused.matches('input') && focused.value)) {
      document.querySelector('h1')?.focus({ preventScroll: true });
    }
  },

  // The zone's name, and its present offset for a node that does not know the name.
  zones() {
    const minutes = -new Date().getTimezoneOffset();
    const digits = number => String(Math.floor(number)).padStart(2, '0');
    const offset = `${minutes < 0 ? '-' : '+'}${digits(Math.abs(minutes) / 60)}:${digits(Math.abs(minutes) % 60)}`;
    return `${Intl.DateTimeFormat().resolvedOptions().timeZone} ${offset}`;
  },

  // Spreadsheets need the byte order mark to read UTF-8.
  save(name, text) {
    const link = document.createElement('a');
    link.href = URL.createObjectURL(new Blob(['\ufeff', text], { type: 'text/csv' }));
    link.download = name;
    link.click();
    setTimeout(() => URL.revokeObjectURL(link.href), 60000);
  },
};

// By default, Blazor waits ever longer between its attempts, and then gives up.
Blazor.start({ circuit: { reconnectionOptions: { maxRetries: Number.MAX_SAFE_INTEGER, retryIntervalMilliseconds: retryMilliseconds } } });
