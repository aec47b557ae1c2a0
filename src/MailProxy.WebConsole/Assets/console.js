// The base is relative, so that it holds below any path of a reverse proxy. It must not move when a link changes the page's URL.
document.querySelector('base').href = document.baseURI;

// A node closes a page's connection when the sign-in has ended. It then redirects to the sign-in page.
document.getElementById('components-reconnect-modal').addEventListener('components-reconnect-state-changed', async event => {
  if (event.detail.state !== 'hide') {
    const answer = await fetch('_blazor/initializers', { redirect: 'manual', cache: 'no-store' }).catch(() => null);
    if (answer?.type === 'opaqueredirect') {
      location.reload();
    }
  }
});

window.mailproxy = {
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
