/**
 * Encodes an SVG as a data URL. When a browser displays this URL as an image, the SVG cannot run
 * scripts or load resources.
 */
export const toSvgDataUrl = (svg: string): string =>
  `data:image/svg+xml,${encodeURIComponent(svg)}`;

/** PNG pixels per SVG pixel, so that the image stays sharp on a slide. */
const PNG_SCALE = 3;

/** Renders an SVG to a PNG data URL, in the page's current colour scheme. */
export async function renderPng(svg: string): Promise<string> {
  const image = new Image();
  image.src = toSvgDataUrl(svg);
  await image.decode();
  const canvas = document.createElement('canvas');
  canvas.width = image.naturalWidth * PNG_SCALE;
  canvas.height = image.naturalHeight * PNG_SCALE;
  canvas.getContext('2d')?.drawImage(image, 0, 0, canvas.width, canvas.height);
  return canvas.toDataURL('image/png');
}

/** Makes the browser download a URL under the given file name. */
export function download(url: string, fileName: string): void {
  const link = document.createElement('a');
  link.href = url;
  link.download = fileName;
  link.click();
}
